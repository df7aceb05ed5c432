/** Replies of a DHCP server, through the decoder into the client. */
import { expect } from "bun:test";
import { Writer } from "#core/bytes/mod.ts";
import { DhcpClient, decodeDhcpReply, encodeDhcpRequest } from "#core/dhcp/mod.ts";
import { macToBytes } from "#core/net/mod.ts";
import type { Choices } from "./choices.ts";
import { damageBytes } from "./damage.ts";
import { fuzz } from "./fuzz.ts";

const mac = "02:00:00:00:00:01";
const [offer, ack, nak] = [2, 5, 6];

/** RFC 2132: message type, server and lease time; then any of T1, T2, message, overload and padding. */
function anyOptions(choose: Choices, type: number): Uint8Array {
  const time = (code: number): number[] => [
    code,
    4,
    ...new Writer(4).u32(choose.pick([0, 1, 60, 800, 0xffff_ffff])).finish(),
  ];
  const more = choose.list(3, () =>
    choose.pick([time(58), time(59), [56, 5, ...choose.bytes(5)], [52, 1, choose.below(4)], [0]]),
  );
  const options = Uint8Array.of(53, 1, type, 54, 4, 10, 0, 0, 1, ...time(51), ...more.flat(), 255);
  return choose.oneIn(3) ? damageBytes(choose, options) : options;
}

function anyReply(choose: Choices, type: number): Uint8Array {
  const options = anyOptions(choose, type);
  const message = new Uint8Array(240 + options.length);
  message.set([2, 1, 6, 0, 0x80]);
  message.set([choose.pick([10, 10, 10, 10, 0, 224]), 0, 0, 7], 16);
  message.set(macToBytes(mac), 28);
  message.set(anyOptions(choose, type), choose.pick([44, 108]));
  message.set([0x63, 0x82, 0x53, 0x63, ...options], 236);
  const ipv4 = Uint8Array.fromHex(
    "ffffffffffff0200000000990800" + "4500000000000000401100000a000001ffffffff",
  );
  const headers = new Writer(42)
    .bytes(ipv4)
    .u16(67)
    .u16(68)
    .u16(8 + message.length)
    .u16(0)
    .finish();
  return Uint8Array.of(...(choose.oneIn(4) ? damageBytes(choose, headers) : headers), ...message);
}

fuzz("DHCP replies", {
  runs: 1_000,
  generate: (choose) =>
    [offer, ack, ...choose.list(6, () => choose.pick([offer, ack, nak]))].map((type) =>
      anyReply(choose, type),
    ),
  check(frames) {
    const client = new DhcpClient({ mac, hostName: "web", random: () => 0.5 }, 0);
    for (const frame of frames) {
      const now = client.nextDeadline();
      const request = client.tick(now);
      if (request) encodeDhcpRequest(request, mac);
      // Whatever the server says, the client neither spins nor sleeps for ever.
      expect(client.nextDeadline()).toBeWithin(now + 1, Infinity);
      const reply = decodeDhcpReply(frame);
      if (typeof reply === "string") continue;
      expect(reply.message).toMatch(/^[ -~]{0,80}$/);
      client.receive(reply, now);
      if (client.lease) expect(Number.parseInt(client.lease.address, 10)).toBeWithin(1, 224);
    }
    return client.lease !== undefined;
  },
});
