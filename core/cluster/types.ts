import type { EndpointView, ServiceView } from "#core/ipam/mod.ts";
import type { Mac, Prefix } from "#core/net/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

/** A Service with addresses, and the facts that decide which nodes may announce it. `announcedServiceOf` makes one. */
export interface AnnouncedService {
  readonly view: ServiceView;
  /** Pool of its addresses. */
  readonly pool: string;
  readonly endpoints: readonly EndpointView[];
  /** Since when a node has had one of them; without nodes that have had theirs for more than a minute. */
  readonly endpointsSince: ReadonlyMap<string, WallMs> | undefined;
  /** Those of its addresses that are a node's own. No other node announces the Service. */
  readonly ownAddresses: readonly NodeOwnAddress[] | undefined;
  /** If it asks for egress and its pool allows that: the nodes with its Pods, ready or not. */
  readonly callers?: readonly string[];
}

export interface NodeOwnAddress {
  readonly address: string;
  /** Nearly always one; sorted. */
  readonly nodes: readonly string[];
}

/** The nodes at the moment of a decision. */
export interface Cluster {
  readonly nodes: readonly NodeFacts[];
  /** `--ignore-exclude-lb`: nodes with the exclude label may announce. */
  readonly ignoreExcludeLabel: boolean;
}

export interface NodeFacts {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly networkUnavailable: boolean;
  /** Its InternalIPs. */
  readonly addresses?: readonly string[];
  /** A speaker on it is alive, as the other speakers see it. */
  readonly hasSpeaker: boolean;
  /** `metallb.io/drain` on the Node, or a cordon that counts as a drain. */
  readonly isDraining?: boolean;
  /** Facts that its speaker reports; absent for MetalLB's speakers and for one that the ring does not reach. */
  readonly facts?: SpeakerFacts;
  /** Kubernetes knows that the machine is going down. */
  readonly isShuttingDown?: boolean;
  /** It fails the delivery check as a whole, and all speakers know what that means. */
  readonly failsCheck?: boolean;
  /** It fails the check for these, and all speakers know what that means. Never empty. */
  readonly failingAddresses?: ReadonlySet<string>;
  /** Its speaker restarts, and this node answers for it. It counts as having a speaker. */
  readonly standIn?: string;
}

/**
 * Facts that a speaker reports about itself to all others, over the ring. Elections use them only while every live
 * speaker reports its own.
 */
export interface SpeakerFacts {
  /** The usable ones: up, with carrier, not excluded. */
  readonly interfaces: readonly { readonly name: string; readonly connected: readonly Prefix[] }[];
  /** The message was too short for all of them, so the node may have any interface and any route. */
  readonly isTruncated: boolean;
  /** Since when it has run without a failure, epoch seconds by its own clock. */
  readonly stableSince: number;
  /** Failures within ten minutes, as reported by its watchers. A count that causes flap damping is kept for longer. */
  readonly flaps: number;
  /** False while its self-check fails. */
  readonly isAnswering: boolean;
  /** Its elections put ready endpoints before terminating ones; absent in older releases. */
  readonly ranksReadiness?: true;
  /** In its elections, overlapping delays of several nodes end together. Older releases lack this field. */
  readonly alignsDelays?: true;
  /** MACs of the interfaces on which it may announce, with `knowsDelivery` one for each; then those of bonds' members. */
  readonly macs?: readonly Mac[];
  /** It checks other nodes, and knows the following fields; absent in older releases. */
  readonly knowsDelivery?: true;
  /** It fails the delivery check as a whole, or did a short while ago. */
  readonly failsCheck?: true;
  /** The same for single addresses; absent in older releases, where any failure is one of the whole node. */
  readonly failingAddresses?: readonly string[];
  /** One of its BGP sessions is established. */
  readonly isRouting?: true;
  /** It has NET_ADMIN, and knows `metallb.io/serve-from`. */
  readonly hasNetAdmin?: true;
  /** It has NET_ADMIN, and knows `metallb.io/egress`. */
  readonly knowsEgress?: true;
  /** It has NET_ADMIN, and knows the TTLs of a stray segment's round through all nodes. */
  readonly knowsRounds?: true;
  /** Its rules are in place, so other nodes may pass packets to it. */
  readonly passesOn?: true;
  /** Whether it keeps the connections of an address that it takes over. Both are absent until it knows. */
  readonly keepsConnections?: true;
  readonly cutsConnections?: true;
  /** It has `--drain-on-cordon`, and knows of no node that cuts connections. */
  readonly drainsOnCordon?: true;
  /** With NET_ADMIN: an address of its own in each subnet. It returns the probes of paths; absent in older releases. */
  readonly linkAddresses?: readonly string[];
  /** The addresses of other nodes from which its probes do not return, as prefixes. */
  readonly blockedPaths?: readonly string[];
  /** The node whose speaker restarts, and for which this one answers. */
  readonly standsInFor?: string;
  /** Its delivery check has stopped because of a bug. It sends no packets for other nodes, and cannot stand in. */
  readonly isCheckStopped?: true;
  /** Its stand-ins have stopped because of a bug. It neither stands in nor listens for another stand-in's test answers. */
  readonly areStandInsStopped?: true;
}

/**
 * How long a record is kept after the node stopped announcing: the ServiceL2Status stays until the next announcer has
 * written its own, and the record shows where the address went.
 */
export const withdrawnMs = 15_000;
