import { decodeSpeakerFacts } from "#core/cluster/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";

/**
 * Knows which nodes have a stand-in, which is another speaker that answers ARP and NDP for a node while its own speaker
 * restarts. Each live speaker publishes in its facts which node it stands in for.
 *
 * This class is essential even where the stand-in feature is stopped, because a backup node must not take over addresses
 * that the election leaves on their node.
 */
export class KnownStandIns {
  /** The node that each live speaker stands in for. */
  readonly #absentNodes = new Map<string, string>();

  hasStandIn(node: string): boolean {
    return this.#absentNodes.values().some((absent) => absent === node);
  }

  observe(event: DataPlaneEvent): void {
    if (event.type === "facts") {
      const facts = decodeSpeakerFacts(event.facts);
      if (typeof facts === "string" || !facts.standsInFor) this.#absentNodes.delete(event.node);
      else this.#absentNodes.set(event.node, facts.standsInFor);
    } else if (event.type === "member" && event.state !== "alive") this.#absentNodes.delete(event.node);
  }
}
