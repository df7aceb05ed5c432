import { decodeSpeakerFacts } from "#core/cluster/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";

/**
 * Knows which nodes have a stand-in, from the facts of the live speakers. This is essential even where stand-ins are stopped:
 * a backup must not take addresses that the election leaves on their node.
 */
export class KnownStandIns {
  /** The node that each live speaker stands in for. */
  readonly #absentNodes = new Map<string, string | undefined>();

  hasStandIn(node: string): boolean {
    return this.#absentNodes.values().some((absent) => absent === node);
  }

  observe(event: DataPlaneEvent): void {
    if (event.type === "facts") {
      const facts = decodeSpeakerFacts(event.facts);
      this.#absentNodes.set(event.node, typeof facts === "string" ? undefined : facts.standsInFor);
    } else if (event.type === "member" && event.state !== "alive") this.#absentNodes.delete(event.node);
  }
}
