import type { HeartbeatPeer } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type UdpDestination, udpDestination } from "#io/mod.ts";
import type { Problems } from "../problems.ts";

/** The addresses of the other speakers. */
export class Endpoints {
  #peers = new Map<string, { peer: HeartbeatPeer; destination: UdpDestination }>();

  constructor(private readonly problems: Problems) {}

  of(node: string): UdpDestination | undefined {
    return this.#peers.get(node)?.destination;
  }

  /** Replaces all endpoints; returns the nodes whose address changed. */
  set(peers: readonly HeartbeatPeer[], now: SteadyMs): Set<string> {
    const known = this.#peers;
    const moved = new Set<string>();
    this.#peers = new Map();
    for (const peer of peers) {
      const before = known.get(peer.node);
      const isSame = before?.peer.address === peer.address && before.peer.port === peer.port;
      const destination = isSame ? before.destination : udpDestination(peer.address, peer.port);
      if (before && !isSame) moved.add(peer.node);
      if (destination) this.#peers.set(peer.node, { peer, destination });
      else
        this.problems.report(
          `Cannot send heartbeats to ${peer.node}: "${peer.address}" is not an IP address`,
          now,
        );
    }
    return moved;
  }
}
