/** What routers send. Accepted messages go on to the state machines, which have to cope with their values. */
import { expect } from "bun:test";
import * as bfd from "#core/bfd/mod.ts";
import { Bench, packet } from "#core/bfd/testing/fixtures.ts";
import * as bgp from "#core/bgp/codec/mod.ts";
import { codes, framed, mandatory, partOf, updateOf } from "#core/bgp/codec/testing/arbitraries.ts";
import { eventOfError, eventOfMessage, transition } from "#core/bgp/fsm/mod.ts";
import { context as clock, sessions } from "#core/bgp/fsm/testing/mod.ts";
import type { Choices } from "./choices.ts";
import { damageBytes, inChunks } from "./damage.ts";
import { fuzz } from "./fuzz.ts";
import { inContext, open } from "./generators/bgp.ts";

/** Damage inside a correct frame: the outer lengths fit, so the inner decoders run. */
function anyBgpMessage(choose: Choices, sent: bgp.BgpMessage, given: bgp.CodecContext): Uint8Array {
  const reframed = (message: bgp.BgpMessage): Uint8Array => {
    const bytes = bgp.encodeMessage(message, given);
    return framed(bytes[18] ?? 0, [...damageBytes(choose, bytes.subarray(19))]);
  };
  return choose.pick([
    () => reframed(sent),
    () => reframed({ ...choose.draw(open), myAS: 64513 }),
    () => {
      const capabilities = choose.draw(open).capabilities.flatMap((each) => [...bgp.encodeCapability(each)]);
      const error = choose.oneIn(3) ? [2, 7] : [choose.below(9), choose.below(12)];
      return framed(3, [...error, ...damageBytes(choose, capabilities)]);
    },
    () => {
      const parts = [...mandatory(given.isExternal), ...choose.list(4, () => choose.pick(codes))].map(partOf);
      for (const part of choose.list(3, () => choose.pick(parts)))
        part.value = [...damageBytes(choose, part.value)];
      return updateOf(parts);
    },
  ])();
}

function readAll(chunks: readonly Uint8Array[], given: bgp.CodecContext): (bgp.BgpMessage | bgp.BgpError)[] {
  const framer = new bgp.MessageFramer();
  const read: bgp.BgpMessage[] = [];
  try {
    for (const chunk of chunks)
      for (const whole of framer.push(chunk)) read.push(bgp.decodeMessage(whole, given));
    return read;
  } catch (error) {
    if (error instanceof bgp.BgpError) return [...read, error];
    throw error;
  }
}

fuzz("BGP", {
  runs: 500,
  generate(choose) {
    const { sent, given } = choose.draw(inContext);
    const whole = Uint8Array.of(...anyBgpMessage(choose, sent, given), ...framed(4, []));
    const stream = choose.oneIn(5) ? damageBytes(choose, whole) : whole;
    return { given, stream, chunks: inChunks(choose, stream) };
  },
  check({ given, stream, chunks }) {
    const read = readAll([stream], given);
    expect(readAll(chunks, given)).toEqual(read);
    for (const each of read) {
      const isError = each instanceof bgp.BgpError;
      if (isError) expect(each.handling).toBe("session-reset");
      else expect(bgp.describeMessage(each)).toStartWith(each.type);
      for (const session of [sessions.OpenSent, sessions.OpenConfirm, sessions.Established]) {
        const [next, actions] = transition(
          session,
          isError ? eventOfError(each) : eventOfMessage(each),
          clock,
        );
        for (const deadline of Object.values(next.timers)) expect(deadline).toBeGreaterThan(clock.now);
        const answers = actions.flatMap((action) => (action.type === "send" ? [action.message] : []));
        expect(
          readAll(
            answers.map((answer) => bgp.encodeMessage(answer, given)),
            given,
          ),
        ).toEqual(answers);
      }
    }
    return !read.some((each) => each instanceof bgp.BgpError);
  },
});

function anyControlPacket(choose: Choices): Uint8Array {
  const interval = (): number => choose.pick([0, 1, 50_000, 0xffff_ffff]);
  const fields = packet({
    state: choose.pick(["AdminDown", "Down", "Init", "Up", "Up"]),
    poll: choose.oneIn(3),
    final: choose.oneIn(3),
    demand: choose.oneIn(4),
    desiredMinTxInterval: interval(),
    requiredMinRxInterval: interval(),
    requiredMinEchoRxInterval: interval(),
  });
  return damageBytes(choose, bfd.encodeControlPacket(fields));
}

fuzz("BFD control packets", {
  runs: 1_000,
  generate: (choose) => choose.list(8, () => anyControlPacket(choose)),
  check(payloads) {
    const bench = Bench.up();
    const session = { minimumTtl: 255 };
    const index = {
      bySender: () => session,
      byDiscriminator: (id: number) => (id === 1 ? session : undefined),
    };
    const accepted = payloads.filter((payload) => {
      const received = bfd.receiveControlPacket({ payload, ttl: 255, portMinimumTtl: 255 }, index);
      if ("discarded" in received) return false;
      expect(bfd.encodeControlPacket(received.packet)).toEqual(payload.subarray(0, 24));
      bench.apply({ type: "packet", packet: received.packet });
      bench.at(bench.now + 40);
      // A deadline that stays due would keep the worker in a busy loop.
      expect(bfd.nextDeadline(bench.session)).toBeGreaterThan(bench.now);
      for (const sent of bench.sent()) expect(sent.poll && sent.final, "RFC 5880 §6.5").toBe(false);
      return true;
    });
    return accepted.length > 0;
  },
});

fuzz("BFD echo frames", {
  runs: 2_000,
  generate(choose) {
    const ends = {
      ownMac: choose.bytes(6),
      peerMac: choose.bytes(6),
      ownAddress: choose.bytes(choose.pick([4, 16])),
    };
    return damageBytes(
      choose,
      bfd.echoFrame(ends, bfd.encodeEchoPacket({ localDiscr: 1, secret: 2, sequence: 3 })),
    );
  },
  check(frame) {
    const seen = bfd.readEchoFrame(frame);
    const echo = seen && bfd.decodeEchoPacket(seen.payload);
    if (echo) expect(bfd.encodeEchoPacket(echo)).toEqual(seen.payload);
    return echo !== undefined;
  },
});
