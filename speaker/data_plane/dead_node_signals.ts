/*
 * Keeps the nftables set of dead nodes (core/traffic/dead_node_set.ts), so that a failover does not wait for the main thread.
 *
 * This thread adds a node in the turn in which the heartbeat ring declares its speaker dead, and removes it when the speaker is back.
 * The main thread probes the node itself (core/speaker/members/dead_nodes.ts). It has the node removed if it answers after all, and
 * renewed while it does not. If the main thread says nothing, the kernel removes the node after a while.
 */
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import { deadNodeTimeoutMs, type SteadyMs } from "#core/time/mod.ts";
import { anyNode, deadNodeSignals, nodeNumber } from "#core/traffic/mod.ts";
import type { WorkerFeature } from "./features.ts";

interface Dependencies {
  /** Sends a datagram with this packet priority to the nftables rules. */
  signal(priority: number, now: SteadyMs): void;
  isOn(): boolean;
}

export class DeadNodeSignals implements WorkerFeature {
  /** When the kernel removes each node that this speaker has added. */
  readonly #expiresAt = new Map<string, SteadyMs>();

  constructor(private readonly dependencies: Dependencies) {}

  observe(event: DataPlaneEvent, now: SteadyMs): void {
    if (event.type !== "member") return;
    if (event.state === "alive") this.set(event.node, false, now);
    else if (event.state === "dead" && !event.isAnswering) this.set(event.node, true, now);
  }

  /** A node is also removed if this speaker has not added it, because the previous speaker may have. */
  set(node: string, isDead: boolean, now: SteadyMs): void {
    const { signal, isOn } = this.dependencies;
    if (!isOn()) return;
    if (isDead) this.#expiresAt.set(node, now + deadNodeTimeoutMs);
    const isLast =
      !isDead && this.#expiresAt.delete(node) && this.#expiresAt.values().every((at) => at <= now);
    // All rules must rest first. Without the node, kube-proxy chooses its Pods again, while other rules still drop the packets for them.
    if (isLast) signal(deadNodeSignals.delete + anyNode, now);
    signal(deadNodeSignals[isDead ? "add" : "delete"] + nodeNumber(node), now);
  }
}
