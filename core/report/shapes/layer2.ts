import type { AddressConflict, Instant } from "#core/cluster/mod.ts";
import type { Reason } from "#core/reason/mod.ts";

export interface Layer2Candidate {
  node: string;
  /** 1 is the announcer; 0 means that the node is not a candidate. */
  rank: number;
  why: Reason;
}

export interface Layer2Row {
  address: string;
  services: { namespace: string; name: string }[];
  /** As the speakers report: two are a conflict; with none, no node answers. */
  leaders: Layer2Leader[];
  candidates: Layer2Candidate[];
  /** Other hosts that use the address, and the node that detected them. */
  conflicts?: (AddressConflict & { node: string })[];
  /** A setting that has no effect. */
  note?: Reason;
}

/** A node that announces an address or is about to, as its speaker reports. */
export interface Layer2Leader {
  node: string;
  interfaces: string[];
  /** MAC of the first interface. */
  mac: string;
  /** MAC of each interface, in the order of `interfaces`. */
  macs?: string[];
  since: Instant;
  gratuitousAt?: Instant;
  /** Frames received for the address and sent for it since then. */
  counters?: { requests: number; responses: number; gratuitous: number };
  /** "probing": it checks whether another host has the address and does not answer yet. Absent: it answers. */
  phase?: "probing";
  /** The next announcer; this node answers until the next one does. */
  yieldingTo?: string;
}
