import { type Clock, sleep } from "#clock/mod.ts";
import { encodePathProbe, isReturned, type PathProbe, pathProbePort } from "#core/traffic/mod.ts";
import {
  everyEtherType,
  loopbackIndex,
  PacketSocket,
  sendFrame,
  sourcePortFilter,
  waitingFrames,
} from "#io/mod.ts";

/** The socket is read after each of these pauses. Returned probes wait in its buffer, however busy this thread is. */
const pausesMs = [2, 18, 230];

/**
 * Sends path probes, which test whether packets can be forwarded to another node, and collects those that return. Both
 * happen on the loopback interface; nftables rules carry the probes to the other node and back
 * (`core/traffic/path_probe.ts`).
 */
export class PathProbeSocket {
  readonly #socket = new PacketSocket("lo", loopbackIndex, everyEtherType, sourcePortFilter(pathProbePort));
  readonly #closed = new AbortController();

  constructor(private readonly clock: Clock) {}

  /** Returns the gateways whose probes came back. A probe that cannot be sent counts as lost. */
  async probe(probes: readonly PathProbe[]): Promise<string[]> {
    const awaited = new Set(probes);
    for (const probe of probes) sendFrame(this.#socket, encodePathProbe(probe));
    for (const ms of pausesMs) {
      if (awaited.size > 0) await sleep(this.clock, ms, this.#closed.signal);
      if (this.#closed.signal.aborted) break;
      // Each probe is seen twice, and some may be late.
      for (const frame of waitingFrames(this.#socket, 4 * probes.length + 64))
        for (const probe of awaited) if (isReturned(probe, frame)) awaited.delete(probe);
    }
    return probes.flatMap((probe) => (awaited.has(probe) ? [] : probe.gateway));
  }

  close(): void {
    this.#closed.abort();
    this.#socket.close();
  }
}
