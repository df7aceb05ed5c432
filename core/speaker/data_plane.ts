/** What the data plane is told, and what it reports. It runs in another thread, so all values survive structured clone. */

import type { DiscardReason, SessionState } from "#core/bfd/mod.ts";
import type { SpeakerFacts } from "#core/cluster/mod.ts";
import type { CheckRequest, StandInRequest, Tally } from "#core/delivery/mod.ts";
import type { Isolation, UnusableReason } from "#core/l2/mod.ts";
import type { RingState } from "#core/membership/ring/mod.ts";
import type { Family, Mac } from "#core/net/mod.ts";
import type { StoppedFeature } from "#core/supervisor/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

/** An IPv4 or IPv6 address as text; reports repeat the text. */
export interface OwnedAddress {
  address: string;
  /** Exact names; empty means every usable interface. */
  interfaces: readonly string[];
  /** Probed for before it is answered, because no speaker had it before (RFC 5227 §2.1.1, RFC 4862 §5.4). */
  isProbed?: boolean;
  /** Handover: this node answers until the given one claims the address, at most 10 s. */
  yieldingTo?: string;
  /** Standing in: the MAC to answer with, by the interface's name. */
  macs?: Readonly<Record<string, Mac>>;
}

/** An address that this node takes over at once when the ring finds that `behind` failed or left. */
export interface BackupAddress {
  address: string;
  interfaces: readonly string[];
  behind: string;
  /** As of an {@link OwnedAddress}. */
  isProbed?: boolean | undefined;
}

export interface HeartbeatPeer {
  node: string;
  /** IPv4 or IPv6 text. */
  address: string;
  port: number;
  /** `topology.kubernetes.io/zone` of its node: watchers are chosen from different zones. */
  zone?: string;
}

export interface InterfaceState {
  name: string;
  index: number;
  /** Empty if the interface has no Ethernet address. */
  mac: Mac;
  isUp: boolean;
  hasCarrier: boolean;
  /** Up, with carrier and broadcast, in no bridge or bond, not NOARP, not excluded by name. */
  isUsable: boolean;
  /** Why it is not usable. */
  unusable?: UnusableReason;
  addresses: string[];
  /** The IPv6 /64s that are neither deprecated nor stale, the newest first; absent if there are none. */
  prefixes?: string[];
}

export type AnsweredInterface = Pick<InterfaceState, "name" | "mac" | "unusable" | "addresses">;

export interface AddressCounters {
  address: string;
  /** ARP requests or Neighbor Solicitations received for the address, answered or not. */
  requests: number;
  responses: number;
  gratuitous: number;
  /** Time of the last gratuitous frame. */
  gratuitousAt?: WallMs;
}

/** Requests on the interface are not answered, and a new socket did not help. */
export interface SelfCheckFault {
  interface: string;
  family: Family;
  why: string;
}

export type DataPlaneAction =
  /**
   * All addresses that this node answers for; new ones are announced. `losses`: how many `member` reports of failed and
   * left nodes the decision has taken into account. Addresses taken over because of a later one stay.
   */
  | { do: "answer"; addresses: OwnedAddress[]; losses: number }
  /** New and changed addresses for which this node is the backup, and those for which it no longer is. */
  | { do: "back-up"; addresses: BackupAddress[]; unwanted: string[] }
  /** Repeats the gratuitous burst, after a partition. */
  | { do: "announce-again"; addresses: string[] }
  /** The nodes that take over from this one, those with the most addresses first. They learn first of its failure. */
  | { do: "set-backups"; nodes: string[] }
  /** The heartbeat endpoints of all other speakers. */
  | { do: "set-ring"; peers: HeartbeatPeer[] }
  /** All speakers that memberlist reports dead or left. */
  | { do: "set-gone"; nodes: string[] }
  | { do: "set-takeover-delay"; delayMs: number }
  /** Undefined: this node reaches another again. */
  | { do: "set-isolation"; isolation: Isolation | undefined }
  /** The speaker has answered an `ask-member`. */
  | { do: "answered"; node: string }
  /** All sessions. A session stays up if only its intervals change. */
  | { do: "set-bfd-sessions"; sessions: BfdSessionSettings[] }
  /** One round of the delivery check. Each request is answered by "tried", unless a message is lost. */
  | { do: "send-tries"; requests: readonly CheckRequest[] }
  /** The stand-in for the case that this speaker is killed. */
  | { do: "ask-in-advance"; standIn: StandInRequest | undefined }
  | { do: "end-stand-in" }
  /** Those of this node's facts that the main thread knows. One that is left out stays as it is. */
  | {
      do: "set-facts";
      facts: Pick<
        SpeakerFacts,
        | "isRouting"
        | "passesOn"
        | "blockedPaths"
        | "failsCheck"
        | "failingAddresses"
        | "keepsConnections"
        | "cutsConnections"
        | "drainsOnCordon"
      >;
    };

export type DataPlaneEvent =
  | { type: "ready" }
  /**
   * Sent once after the first "set-ring", when every live speaker has had time to send a heartbeat. Before that, a
   * node that just started may seem to be alone, and must own nothing.
   */
  | { type: "settled"; at: WallMs }
  /** All interfaces that are not excluded by name, after each change. */
  | { type: "interfaces"; interfaces: InterfaceState[] }
  /** Unusable and excluded interfaces, with those of their addresses for which the kernel answers ARP on a usable one. */
  | { type: "kernel-answers"; interfaces: AnsweredInterface[] }
  /**
   * The first gratuitous frame of an address was sent; repeated for each further interface or MAC. No interfaces: the
   * address is probed for again, and not answered meanwhile.
   */
  | { type: "announced"; address: string; interfaces: { name: string; mac: Mac }[]; at: WallMs }
  /** A speaker failed, left or is back. `lastHeardAt` is the time of its last heartbeat. */
  | {
      type: "member";
      node: string;
      state: "alive" | "dead" | "left";
      lastHeardAt: WallMs;
      at: WallMs;
      /** It is dead only for the ring, and has just answered on memberlist's port. Nothing was taken over. */
      isAnswering?: true;
    }
  /** This speaker's heartbeats are missing: ask it on memberlist's port. */
  | { type: "ask-member"; node: string }
  /** All that this speaker watches and that have missed two heartbeats, after each change. */
  | { type: "suspects"; nodes: string[] }
  /** Whether this node hears neither the speakers that it watches nor its gateway, after each change. */
  | { type: "cut-off"; isCutOff: boolean }
  /** That node hands these addresses over, or its ServiceL2Status has begun to name them. */
  | { type: "announced-by"; node: string; addresses: readonly string[] }
  /** The ring as this node sees it, after changes, at most twice a second. A refresh has only new measurements. */
  | { type: "ring"; ring: RingState<WallMs>; isRefresh?: boolean }
  /** A speaker's description of itself, for `decodeSpeakerFacts`; also this node's own, when it changes. */
  | { type: "facts"; node: string; facts: Uint8Array }
  /**
   * A backup address was taken over because `from` failed. `loss` counts like `losses` of "answer": the next one with
   * as many losses should contain the address.
   */
  | { type: "taken"; address: string; from: string; loss: number; at: WallMs }
  /** An address that was handed over is no longer answered. */
  | { type: "released"; address: string; to: string; why: "claimed" | "limit"; at: WallMs }
  /**
   * Another host uses an owned address; at most once a second for each address and host. "probe": it answered before
   * the address was announced.
   */
  | {
      type: "conflict";
      address: string;
      mac: Mac;
      /** Of this node's interface. */
      ownMac: Mac;
      interface: string;
      phase: "probe" | "owned";
      at: WallMs;
    }
  /** Faults that persist, reported after a change; an empty list means that there are none. */
  | { type: "self-check"; faults: SelfCheckFault[]; at: WallMs }
  | { type: "tried"; id: number; tallies: readonly Tally[] }
  /** Counters that changed, each at most twice a second. Those of gratuitous frames may wait up to 10 s. */
  | { type: "counters"; addresses: AddressCounters[] }
  /** Sessions: a new state at once, new counters at most twice a second. */
  | { type: "bfd"; sessions: BfdSessionStatus[] }
  /** All optional features of one thread's drivers that are stopped, after each change. */
  | { type: "drivers-stopped"; thread: "main" | "worker"; stopped: readonly StoppedFeature[] }
  /** A system problem, such as an interface that cannot be opened. The rate is limited. */
  | { type: "problem"; message: string };

/** One BFD session that the main thread wants. A change of the fields below the line does not restart it. */
export interface BfdSessionSettings {
  /** Unique on the node; reports name it. */
  key: string;
  /** IPv4 or IPv6 text. */
  address: string;
  /** Source address. The kernel chooses if it is absent or not an address of this node. */
  localAddress?: string;
  /** Interface to the peer; always set for a link-local peer. */
  interface?: string;
  /** VRF device. */
  vrf?: string;
  /** Uses UDP 4784 and the profile's minimum TTL (RFC 5883) instead of 3784 and 255 (RFC 5881). */
  isMultihop: boolean;

  transmitIntervalMs: number;
  receiveIntervalMs: number;
  detectMultiplier: number;
  /** For multihop sessions. */
  minimumTtl: number;
  passiveMode: boolean;
  /** Only for one hop, and not with a link-local peer: routers do not forward link-local packets. */
  echoMode: boolean;
  echoIntervalMs: number;
}

/** Since the session began. */
export interface BfdCounters {
  controlIn: number;
  controlOut: number;
  /** Our Echo packets that came back. */
  echoIn: number;
  echoOut: number;
  up: number;
  down: number;
  /** Packets for the session that failed the reception checks. */
  discarded: number;
}

/** The state of a session. */
export interface BfdSessionStatus {
  key: string;
  state: SessionState;
  remoteState: SessionState;
  /** Start of the current state. */
  since: WallMs;
  localDiscr: number;
  /** 0: unknown. */
  remoteDiscr: number;
  /** RFC 5880 §4.1 Diag of each side as text; absent for "No Diagnostic". */
  diagnostic?: string;
  remoteDiagnostic?: string;
  /** The interval of our packets; absent while no periodic packets are sent. */
  transmitIntervalMs?: number;
  /** How long the peer may be silent; absent while it is silent. */
  detectionTimeMs?: number;
  /** Of Echo packets; absent while none come back. */
  echoIntervalMs?: number;
  /** When and why the session last left the state Up. */
  lastDown?: { at: WallMs; why: string };
  lastDiscard?: { at: WallMs; why: DiscardReason };
  /** Why packets cannot be sent. */
  problem?: string;
  counters: BfdCounters;
}

export function bfdPeerText({
  address,
  interface: through,
}: {
  address: string;
  interface?: string;
}): string {
  return through === undefined ? address : `${address}%${through}`;
}
