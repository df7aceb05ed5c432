import type { Mac } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";

/** A node in an election: rank 1 announces, 2 is the backup, 0 is no candidate. */
export interface RankedNode {
  readonly node: string;
  readonly rank: number;
  readonly why: Reason;
}

export interface SpreadPlace {
  readonly first: string;
  /** The node that would take it next. */
  readonly second?: string;
  /** Set if this is one of the several addresses of a Service, and not bounded spread. */
  readonly address?: string;
}

/** A node's rank in an election, as far as its speaker needs it. */
export type NodeRank =
  /** This node announces the address, and the backup node is next. */
  | { readonly rank: "first"; readonly backup?: string }
  /** This node is the backup node, and takes over when the winner fails. */
  | { readonly rank: "second"; readonly winner: string }
  /** At least these two come before it. */
  | { readonly rank: "later"; readonly rivals: readonly [string, string] }
  /** This node is no candidate. */
  | { readonly rank: "none"; readonly why: Reason };

/** The decision for one address at layer 2, as far as this node needs it. */
export interface Layer2Entry {
  readonly address: string;
  /** `namespace/name` of every Service in the address's group. */
  readonly services: readonly string[];
  readonly rank: NodeRank["rank"];
  /**
   * The announcer: this node if it is first, the other node if this one is second, and the current announcer if this
   * node just gave the address up or waits to take it. Otherwise it is not computed. Also undefined if there is no
   * announcer.
   */
  readonly winner?: string;
  /**
   * The interfaces on which this node answers if it is first, or would answer if it is second; empty means every usable
   * one.
   */
  readonly interfaces: readonly string[];
  /** Why this node is no candidate; undefined if it is one. */
  readonly whyIneligible?: Reason;
  /** Why there is no announcer, if known. */
  readonly blocked?: Reason;
  /** No node is known to have announced it, so this one probes for it first (RFC 5227 §2.1.1, RFC 4862 §5.4). */
  readonly needsProbe?: true;
  /** This node answers for the winner, on `interfaces`. */
  readonly standIn?: StandingIn;
}

/** Answering for a node whose speaker restarts. */
export interface StandingIn {
  readonly node: string;
  /** That node's MAC, by the name of this node's interface on the same link. */
  readonly macs: Readonly<Record<string, Mac>>;
}

export interface Layer2Change {
  readonly address: string;
  /** The previous entry. Its `winner` is the old announcing node, if this node takes the address and the old one is known. */
  readonly before?: Layer2Entry;
  readonly after?: Layer2Entry;
  /** The fault or the drain for which this node gives the address up, although it is still a candidate. */
  readonly whyLastResort?: Reason;
}
