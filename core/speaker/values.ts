/**
 * The values that the speaker's parts provide to each other. Each part declares which of them it reads and provides
 * (part.ts).
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */

import type { BgpRecords, RouteChange } from "#core/bgp/routes/mod.ts";
import type { NetAdminState, NodeFacts, ReportedFacts } from "#core/cluster/mod.ts";
import type { BgpPeer, Config } from "#core/config/mod.ts";
import type { LocalPod, NodeView, ReadyPods } from "#core/ipam/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import type { Layer2Change } from "#core/l2/election/mod.ts";
import type { LinkResult } from "#core/l2/mod.ts";
import type { AddressText, PrefixText } from "#core/net/mod.ts";
import type { Rows } from "#core/table/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { ReturnRules } from "#core/traffic/mod.ts";
import type { Announcements } from "./announcements.ts";
import type { AnsweredInterface, InterfaceState, SelfCheckFault } from "./data_plane.ts";
import type { BgpView, EventOf, FoundAreas, KernelArea } from "./events.ts";
import type { KnownService } from "./known_service.ts";
import type { Layer2Records } from "./layer2/records.ts";
import type { Members } from "./members/members.ts";
import type { ProbedPaths } from "./traffic/probed_paths.ts";

/** The phases of a speaker's start, which startup.ts explains. */
export const phases = ["waiting", "joining", "checking", "starting", "running"] as const;
export type SpeakerPhase = (typeof phases)[number];

/** Each of these values has exactly one part that provides it. */
export interface ProvidedValues {
  // From the Kubernetes API
  /** The configuration is empty until {@link isConfigured}. */
  readonly config: Config;
  /** Whether the configuration has arrived. No part decides before that, but handlers, reports and drivers may run. */
  readonly isConfigured: boolean;
  readonly nodes: Rows<NodeView>;
  /** All Services that are watched, including those of other load balancers. */
  readonly services: Rows<KnownService>;
  /** The `clusterIpBlocks` of the Services that are not in {@link services}. */
  readonly otherBlocks: Rows<true>;
  /** Whether the speaker watches the endpoints of every Service in the cluster. */
  readonly hasAllServices: boolean;
  /** The ready Pods of each Service. The table is empty without NET_ADMIN, as is {@link localPods}. */
  readonly readyPods: Rows<readonly ReadyPods[]>;
  /** All Pods of each Service that run on this node. */
  readonly localPods: Rows<readonly LocalPod[]>;
  /** Whether every watch has completed its first list. */
  readonly isSynced: boolean;
  /** Whether the ConfigMap of safe mode exists. */
  readonly isSafeMode: boolean;

  // This node and this process
  /** The interfaces that are not excluded by name. Undefined until the data plane has listed them. */
  readonly interfaces: readonly InterfaceState[] | undefined;
  /** The unusable interfaces with addresses for which the kernel answers ARP all the same. */
  readonly kernelAnswers: readonly AnsweredInterface[];
  readonly defaultGateways: string[];
  /** The default gateways, and the last ones of an IP family that has no default route now. */
  readonly knownGateways: string[];
  /** The interfaces on which the speaker's self-test finds that ARP or NDP is not answered. */
  readonly faults: readonly SelfCheckFault[];
  /** The subnets in which a card loses packets. */
  readonly lossyNetworks: readonly NetworkWithLoss[];
  /** Whether a card loses packets while it sends much traffic, so that other hosts may miss most of this node's packets. */
  readonly isSendingOverloaded: boolean;
  /** The container's CPU limit, if it has one. */
  readonly cpuLimitMillicores: number | undefined;
  /** Whether the process is shutting down. No part decides after that. */
  readonly isStopped: boolean;
  readonly phase: SpeakerPhase;

  // The other speakers and their nodes
  readonly members: Pick<Members, "get" | "isAlive" | "isCapable" | "list">;
  /** What each speaker last said about its node. */
  readonly reported: Pick<ReportedFacts, "last" | "nextDeadline">;
  /** Each Node object combined with the state and the facts of its speaker. */
  readonly nodeFacts: readonly NodeFacts[];
  /** The speakers that monitor this speaker's heartbeats. */
  readonly monitoringNodes: readonly string[];
  /** The speakers whose main thread or `nft` was behind when they last sent their facts. */
  readonly lateSpeakers: readonly string[];
  /** The speakers that this one monitors and that have missed two heartbeats. */
  readonly suspects: readonly string[];
  /** Whether this node hears neither the speakers that it monitors nor its gateway. */
  readonly isIsolated: boolean;
  /** The failover delay: for how long a fault must last before addresses move. */
  readonly takeoverDelayMs: number;
  /** A move would break connections, so an address must stay on this node while its clients are served. */
  readonly sparesConnections: boolean;
  /** Whether every live speaker has had time to send a heartbeat since this speaker started. */
  readonly isRingReady: boolean;
  /** How often a speaker that had counted as dead has come back. This speaker counts too. */
  readonly speakerReturns: number;
  /** The nodes that reply to no TCP connection attempt. */
  readonly deadNodes: ReadonlySet<string>;
  /** The nodes that reply to nothing while the ring still waits, as during the failover delay, each with the start of its silence. */
  readonly silentNodes: ReadonlyMap<string, SteadyMs>;
  /** False while a speaker that has just started is still asking the nodes. */
  readonly areDeadNodesKnown: boolean;
  /** The nodes that new connections avoid: the dead ones, and those that have not answered since the ring lost their speaker. */
  readonly avoidedNodes: ReadonlySet<string>;
  /** The Pods of those nodes that Kubernetes has just removed from the endpoints, and that kube-proxy may still choose. */
  readonly removedPods: readonly { readonly service: string; readonly slice: ReadyPods }[];
  /** Why the kernel refuses the rules that avoid those Pods. */
  readonly deadPodsError: string | undefined;
  /** Whether these rules also cover cluster IPs and the connections of an ingress. */
  readonly avoidsInsideCluster: boolean;
  /** Whether the hold-down is over. That is the time after a membership change in which speakers do not yet act on it. */
  readonly isHoldDownOver: boolean;
  readonly holdDownUntilMs: SteadyMs;

  // What this node announces
  /** The Services whose ports no feature may list in nftables, because they are too many. */
  readonly beyondPortLimit: ReadonlySet<string>;
  /** The Services whose Pods no feature may list. They include those of {@link beyondPortLimit}. */
  readonly beyondEndpointLimit: ReadonlySet<string>;
  /** Answers questions about Services and elections. It is always the same object; {@link decision} signals its changes. */
  readonly announcements: Omit<
    Announcements,
    "follow" | "wasAnnounced" | "proxyChecked" | "takeChanged" | "decide"
  >;
  /** What the last decision of the elections has changed. A part with a `pauseMs` may miss a decision. */
  readonly decision: {
    readonly services: ReadonlySet<string>;
    readonly layer2: readonly Layer2Change[];
    readonly routes: readonly RouteChange[];
  };
  readonly layer2: Pick<Layer2Records, "get" | "values" | "ofService">;
  readonly routes: Pick<BgpRecords, "isAnnounced" | "isSent">;
  readonly peers: readonly BgpPeer[];
  /** How far this node is drained over BGP: not at all, by the community GRACEFUL_SHUTDOWN, or also by withdrawing routes. */
  readonly bgpDrain: "none" | "community" | "withdrawn";
  /** The BGP sessions. Undefined until they have been given their peers. */
  readonly bgp: BgpView | undefined;

  // The delivery check
  /**
   * The addresses by which a speaker that answers on this node's behalf could check that this node still delivers
   * traffic.
   */
  readonly standInChecks: readonly { service: string; address: AddressText; isClusterIp: boolean }[];
  /** How often a Service has answered the delivery check on its own address through this node. */
  readonly answeredChecks: number;

  // Forwarding between nodes, which needs NET_ADMIN
  /** Whether this node's nftables rules are in effect. Undefined if nothing is known about them. */
  readonly netAdmin: NetAdminState | undefined;
  /** The next hops by which packets can be forwarded to other nodes. */
  readonly paths: ProbedPaths;
  /** The gateways whose paths are probed regularly, and those whose first result is awaited. */
  readonly probing: Readonly<Record<"used" | "awaited", ReadonlySet<string>>>;
  /** The addresses of other nodes from which the path probes do not return, as prefixes. */
  readonly blockedPaths: readonly string[];
  /** The result of all path probes together. Undefined while a result is awaited, or if no probe can be sent. */
  readonly pathProbeResult: "working" | "blocked" | "no-path" | undefined;
  /** The nodes that accept forwarded packets. Undefined until the paths to them have been probed. */
  readonly forwardingNodes: ReadonlySet<string> | undefined;
  /** The nodes of {@link forwardingNodes} that have just joined, and get no new connections yet. */
  readonly joiningNodes: ReadonlySet<string>;
  /** The addresses that several nodes serve because of `metallb.io/serve-from`. */
  readonly bucketAddresses: ReadonlySet<string>;
  /** Whether some Service asks for egress. */
  readonly isEgressUsed: boolean;
  /** Whether the kernel has yet to get the current hash buckets of those addresses. */
  readonly areBucketsPending: boolean;
  /** The addresses that wait for their nftables rules before they are announced. */
  readonly delayedAddresses: ReadonlySet<string>;
  /** How often the table of an IP family has been removed, with its counters, because the family had no address left. */
  readonly removedTrafficTables: number;
  /** The nftables statements that set the packet mark for each return path (`metallb.io/return-via`). */
  readonly returnPacketMarks: ReturnRules["marks"];

  // The kernel
  /** The content of the areas that parts have listed in {@link Requests.kernelReads}. */
  readonly found: FoundAreas;
  /** For each part, the last desired state that the driver has tried to install. A part's view has only its own entry. */
  readonly applied: ReadonlyMap<string, AppliedState>;
  /** The driver's results for all parts, and the nftables features that the kernel lacks. */
  readonly kernelResults: Pick<EventOf<"kernel">, "parts" | "lacking">;
  /** Since when the oldest desired state waits for the driver, or Infinity if none does. */
  readonly kernelAwaitedSince: SteadyMs;
}

/** A subnet in which a card loses packets, or did a short while ago. */
export interface NetworkWithLoss {
  readonly subnet: PrefixText;
  readonly interface: string;
  readonly result: LinkResult;
  /** Whether the loss has lasted, so that the network check has published it. */
  readonly isConfirmed: boolean;
  /** Whether all neighbours have lost recent requests. */
  readonly isLosing: boolean;
  /** Whether another node works in the subnet. */
  readonly hasBetterNode: boolean;
}

/** A desired kernel state that the driver has tried to install. */
export interface AppliedState {
  readonly state: KernelState | undefined;
  /** Why the state is not in place. */
  readonly error?: string | undefined;
}

/** Any part may set these fields. The speaker collects each of them in a table, with one row for each part. */
export interface Requests {
  /**
   * The part's desired kernel state, which must be the same object while nothing changes. While it is undefined, what the
   * previous speaker has left in the kernel stays.
   */
  readonly kernel: KernelState | undefined;
  /** The areas that the part needs in {@link ProvidedValues.found}. They are read again after each change. */
  readonly kernelReads: readonly KernelArea[] | undefined;
  /** The gateways that the part forwards packets to, or would forward to if their path probes returned. */
  readonly usedGateways: ReadonlySet<string> | undefined;
  /** Set while the part is not ready: the longest time for which the first announcement waits for it. */
  readonly startDelayMs: number | undefined;
}

/** A part's desired kernel state, while the speaker runs and after it has stopped. */
export interface KernelRequest {
  readonly state: KernelState | undefined;
  /** The state that must stay in the kernel from this speaker's shutdown until the next speaker runs. */
  leftBehind(now: SteadyMs): KernelState | undefined;
}

/** Everything that a part can read: the provided values, and the collected requests of all parts. */
export interface Values extends ProvidedValues {
  readonly kernel: Rows<KernelRequest>;
  readonly kernelReads: Rows<readonly KernelArea[]>;
  readonly usedGateways: Rows<ReadonlySet<string>>;
  readonly startDelayMs: Rows<number>;
  /** The optional parts and drivers that have failed, followed by the parts that are stopped because they require one of those. */
  readonly stoppedFeatures: ReadonlySet<string>;
}

export type ValueName = keyof Values;

/** These values change with the Services, which can be hundreds of times a second. */
export const serviceValues: ReadonlySet<ValueName> = new Set([
  "services",
  "otherBlocks",
  "readyPods",
  "localPods",
  "decision",
] as const);

/** Changes of these values wait for the end of a part's `pauseMs`. The BGP sessions change with each UPDATE. */
export const frequentValues: ReadonlySet<ValueName> = new Set([...serviceValues, "bgp"] as const);

/** Each of these values is a Map by the name of a part, and a part's view has only its own entry. */
export const valuesByPart: ReadonlySet<ValueName> = new Set(["applied"] as const);

/** A new object counts as a change of these values. Their content is too large to compare, or is not plain data. */
export const valuesComparedByIdentity: ReadonlySet<ValueName> = new Set([
  "config",
  "announcements",
  "decision",
  "bgp",
  "paths",
  "applied",
] as const);
