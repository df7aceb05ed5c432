/*
 * Remembers with which settings each BGP session was last established. A session that is down although it has worked with its
 * present settings needs another remedy than one that never worked. A speaker knows that only until it restarts, and routers
 * often refuse a node for a while exactly then, so the controller keeps this history too.
 */
import { type BgpPeer, looksSameToRouter } from "#core/config/mod.ts";
import { Table } from "#core/table/mod.ts";
import type { BgpSessionRow, Instant } from "./shapes/mod.ts";

type Session = Pick<BgpSessionRow, "peer" | "state" | "since">;

interface WorkingSession {
  readonly since: Instant;
  readonly settings: BgpPeer;
}

export class WorkingSessions {
  /** The sessions of each node that were established at some time. */
  readonly #byNode = new Table<readonly WorkingSession[]>();

  /** Takes note of a speaker's report. `peers` are the BGPPeers that select the node now. */
  observe(node: string, sessions: readonly Session[], peers: readonly BgpPeer[]): void {
    const known = this.#byNode.get(node) ?? [];
    const working = peers.flatMap((settings) => {
      const before = known.find((each) => each.settings.name === settings.name);
      const session = sessions.find(({ peer, state }) => peer === settings.name && state === "Established");
      // A session that is older than the last edit of its BGPPeer says nothing about the new settings.
      const isNew = session !== undefined && session.since > (before?.since ?? -Infinity);
      return isNew ? { since: session.since, settings } : (before ?? []);
    });
    this.#byNode.put(node, working.length > 0 ? working : undefined);
  }

  forget(node: string): void {
    this.#byNode.put(node, undefined);
  }

  /** Whether the session was last established with these settings. The result is undefined if it was never seen established. */
  hasWorked(node: string, settings: BgpPeer): boolean | undefined {
    const last = this.#byNode.get(node)?.find((each) => each.settings.name === settings.name);
    return last && looksSameToRouter(last.settings, settings);
  }
}
