/*
 * A stand-in answers ARP and NDP with another node's MAC address while that node's speaker restarts. A switch with ARP or ND
 * inspection drops such answers, so the stand-in first sends test answers to an observing speaker
 * (core/delivery/stand_in.ts).
 */
import type { TestAnswer } from "#core/delivery/mod.ts";
import { sameMacBytes, unaskedAnswer } from "#core/l2/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { sendFrame } from "#io/mod.ts";
import type { WorkerScope } from "../features.ts";
import type { Port } from "../port.ts";
import type { Ports } from "../ports.ts";
import type { Problems } from "../problems.ts";

/** How long the observer listens. A stand-in whose CPU is throttled may need over a second to send its answer. */
const listenMs = 2_000;
/** Bounds what other speakers can make this one wait for. */
const awaitedMax = 64;

interface Awaited {
  readonly frame: Uint8Array;
  readonly until: SteadyMs;
  heard(now: SteadyMs): void;
}

/** Sends a stand-in's test answers, and listens for those of other speakers, on the responder's sockets. */
export class TestAnswers {
  #awaited: Awaited[] = [];

  constructor(
    private readonly ports: Ports,
    private readonly problems: Problems,
    private readonly scope: WorkerScope,
  ) {}

  /** A frame that cannot be sent counts as lost. */
  send(answer: TestAnswer, now: SteadyMs): void {
    const { port, frame } = this.prepare(answer) ?? {};
    if (!port || !frame) return;
    port.budget?.count(now);
    sendFrame(port.socket, frame);
  }

  /** Calls `heard` if the frame arrives soon and unchanged. Returns false if this node cannot receive it. */
  listenFor(frame: Uint8Array, now: SteadyMs, heard: Awaited["heard"]): boolean {
    // VLANs of one interface have the same MAC.
    const ports = this.ports.all.filter(
      ({ mac, protocol }) => frame.length === protocol.frameBytes && sameMacBytes(frame, 0, mac, 0),
    );
    const until = now + listenMs;
    const receive = this.scope.guard((received: Uint8Array, at: SteadyMs) => this.#receive(received, at));
    const listen = this.scope.essential(() =>
      this.problems.attempt(now, () => {
        for (const port of ports) port.listenToAll(receive, until);
        return true;
      }),
    );
    if (!listen()) return false;
    this.#awaited = [{ frame, until, heard }, ...this.#awaited.filter((each) => each.until > now)].slice(
      0,
      awaitedMax,
    );
    return ports.length > 0;
  }

  #receive(received: Uint8Array, now: SteadyMs): void {
    // The deadline is not checked, because on a busy node the frame may have waited in the socket for longer.
    for (const { frame, heard } of this.#awaited)
      if (frame.every((byte, at) => byte === received[at])) heard(now);
  }

  /** Builds a test answer's frame, and finds its interface. Returns undefined if this node cannot answer there. */
  prepare({ address: text, mac, from, to }: TestAnswer): { port: Port; frame: Uint8Array } | undefined {
    const address = parseAddress(text);
    const port = this.ports.all.find(
      ({ name, protocol }) => name === from && protocol.family === address?.family,
    );
    return address && port && { port, frame: unaskedAnswer(port.macText, to, address, mac) };
  }
}
