/*
 * The inputs and outputs of the speaker's core. Drivers report what has happened as events, and carry out the actions
 * that the core returns.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
import type { PeerImport } from "#core/bgp/accepted/mod.ts";
import type { PeerProgress, RouteChange } from "#core/bgp/routes/mod.ts";
import type { AddressChange, AddressTraffic, BgpSessionRow, Conflict } from "#core/cluster/mod.ts";
import type { BgpPeer, Config, Pool } from "#core/config/mod.ts";
import type { EndpointView, LocalPod, NodeView, ReadyPods, ServiceView } from "#core/ipam/mod.ts";
import type {
  FlowSelection,
  FoundRoutes,
  KernelState,
  NextHop,
  NftTable,
  TableName,
} from "#core/kernel/mod.ts";
import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { FoundLinks, PathProbe } from "#core/traffic/mod.ts";
import type { DataPlaneAction, DataPlaneEvent } from "./data_plane.ts";
import type { ProxyCheck, ProxyCheckResult } from "./delivery/proxy_waits.ts";
import type { GossipMember, SpeakerPod } from "./members/members.ts";

/** Everything that can happen to a speaker. A `service` is `namespace/name`. */
export type SpeakerEvent =
  | DataPlaneEvent
  /** The deadline has passed. */
  | { type: "tick" }
  /** The process stops: nothing more is decided. */
  | { type: "stop" }
  /** The speaker sends this event to its own parts, with the changes of the last "record-change" actions. */
  | { type: "addresses-changed"; changes: readonly AddressChange[] }
  /** The speaker sends this event to its own parts, before the first event after a jump of the wall clock. */
  | { type: "clock-set"; byMs: number }
  // From the cluster
  /** Every cache is complete, and the configuration was sent. */
  | { type: "synced" }
  | { type: "config"; config: Config }
  | { type: "safe-mode"; isOn: boolean }
  /** A Node has changed. An event without a `view` means that the object was deleted. */
  | { type: "node"; name: string; view?: NodeView; previous?: NodeView }
  | { type: "service"; service: string; view?: ServiceView; previous?: ServiceView }
  /** A Service that the speaker does not otherwise track has a cluster IP in this block of addresses. */
  | { type: "cluster-ip-block"; block: string }
  /** The speaker has begun or stopped to watch the endpoints of every Service in the cluster. */
  | { type: "service-scope"; hasAllServices: boolean }
  | {
      type: "endpoints";
      service: string;
      endpoints: readonly EndpointView[];
      pods?: readonly ReadyPods[];
      local?: readonly LocalPod[];
    }
  /** The Pods of all speakers. */
  | { type: "pods"; pods: readonly SpeakerPod[] }
  /** The node that announced the Service last, according to its ServiceL2Status objects. */
  | { type: "incumbent"; service: string; node: string | undefined }
  /** A ServiceL2Status says that these addresses were announced. MetalLB's objects name none. */
  | { type: "l2-status"; service: string; addresses: readonly string[] | undefined }
  /** The product is being uninstalled, so no speaker will follow. This event comes after "stop". */
  | { type: "uninstalled" }
  // From the kernel
  /** The CPU limit of the container has changed. Undefined means that it has none. */
  | { type: "cpu-limit"; millicores: number | undefined }
  /** The contents of the kernel areas that "set-kernel" asked for, at first and after each change. */
  | { type: "kernel-found"; found: FoundAreas }
  /**
   * The results of a "set-kernel", after each part and each retry. `lacking` names the optional features that the kernel
   * does not support.
   */
  | {
      type: "kernel";
      revision: number;
      parts: Readonly<Record<string, KernelResult>>;
      /** The parts for which this event is no result of that revision. Their entries in `parts` are of another one. */
      pending?: readonly string[];
      lacking: readonly string[];
    }
  /** The result of "resolve-neighbours": the next hops that have no MAC address. */
  | { type: "neighbours"; unresolved: readonly NextHop[] }
  /** The result of "probe-paths": the gateways whose probes came back. */
  | { type: "paths-probed"; returned: readonly string[] }
  /** How many packets of the delivery check the rules have seen, at each reading of the counters. */
  | { type: "checks-counted"; count: number }
  /** The counters of the addresses that have had traffic, at each reading. */
  | { type: "traffic-counted"; traffic: readonly AddressTraffic[] }
  /** The conntrack entries of egress connections, for each source address that Pods on this node use. */
  | { type: "flows-counted"; counts: ReadonlyMap<string, { flows: number; answered: number }> }
  // From the network
  | { type: "gossip"; member: GossipMember }
  /** A memberlist peer at this address uses another encryption key. */
  | { type: "other-key"; address: string }
  | { type: "node-answered"; node: string; target: TcpTarget }
  /** The node's default gateways. */
  | { type: "gateways"; gateways: string[] }
  | { type: "proxy-check"; service: string; result: ProxyCheckResult }
  /** The progress of these Services' routes may have changed. */
  | { type: "routes-progressed"; services: ReadonlyMap<string, readonly ServiceRoute[]> }
  /** All sessions, and the routes that they may give the node. */
  | ({ type: "bgp-sessions" } & BgpView)
  /** All sessions have ended, after "stop". */
  | { type: "bgp-stopped" };

export type EventOf<Type extends SpeakerEvent["type"]> = Extract<SpeakerEvent, { type: Type }>;

/** A port to which the speaker connects, to learn whether a node or a gateway is reachable. */
export interface TcpTarget {
  readonly address: string;
  readonly port: number;
  readonly isPod?: boolean;
  readonly ttl?: number;
}

/** The state of the BGP sessions, as the driver reports it. */
export interface BgpView {
  /** The address of an unnumbered peer is found by its session. */
  readonly sessions: readonly Omit<BgpSessionRow, "node">[];
  readonly imports?: readonly PeerImport[];
}

/** The areas of the kernel that parts can ask for, each of which is read as a whole. */
export interface FoundAreas {
  readonly [table: TableName]: NftTable | undefined;
  readonly routes?: FoundRoutes | { readonly error: string };
  readonly links?: FoundLinks;
}
export type KernelArea = keyof FoundAreas;

/** The content of a "set-kernel" action. */
export interface KernelOrder {
  /** The desired kernel state of each part. */
  readonly wanted: Readonly<Record<string, KernelState>>;
  /** The areas that the driver should read and watch. */
  readonly reads: readonly KernelArea[];
  /** A number that the driver repeats in its result. */
  readonly revision: number;
}

export type KernelResult = "done" | { readonly error: string };

/** One route of a Service, with its progress to each peer that it is meant for, in the order of the BGPPeers. */
export interface ServiceRoute {
  readonly prefix: string;
  readonly peers: readonly PeerProgress[];
}

/**
 * The state of a BFD session as BGP sees it (RFC 5880 §6.2). `adminDown` does not mean that the path has failed (RFC
 * 5882 §4.2).
 */
export type BfdState = "up" | "down" | "adminDown";

/** Everything that a speaker does, to be carried out in order. */
export type SpeakerAction =
  | DataPlaneAction
  // The kernel
  | ({ do: "set-kernel" } & KernelOrder)
  | { do: "resolve-neighbours"; hops: readonly NextHop[] }
  | { do: "probe-paths"; probes: readonly PathProbe[] }
  /** Deletes the conntrack entries of these flows. */
  | { do: "delete-flows"; flows: readonly FlowSelection[] }
  // BGP
  | { do: "set-peers"; peers: readonly BgpPeer[]; isDraining: boolean }
  | { do: "change-routes"; changes: readonly RouteChange[] }
  | { do: "set-bfd-state"; address: string; vrf: string; state: BfdState }
  // memberlist
  | { do: "join"; addresses: string[] }
  | { do: "probe-rarely"; isRare: boolean }
  | { do: "declare-dead"; node: string }
  | { do: "confirm-alive"; node: string }
  /** Connects to each target. A target that accepts or refuses the connection leads to "node-answered". */
  | { do: "ask-node"; node: string; targets: readonly TcpTarget[] }
  // DHCP and kube-proxy
  /** The DHCP clients of the pools in `own` run on this node; those of the other `pools` on other nodes. */
  | { do: "run-dhcp"; own: readonly Pool[]; pools: readonly Pool[] }
  | { do: "check-proxy"; checks: readonly ProxyCheck[] }
  // Status objects and events
  | { do: "write-l2-status"; service: string; addresses: readonly Layer2Address[] }
  | { do: "write-bgp-status"; service: string; peers: readonly string[] }
  /** The first decision has been made, so the status objects of an earlier run that it did not confirm are outdated. */
  | { do: "delete-old-statuses" }
  | { do: "report-assigned"; service: string; protocol: "layer2" | "bgp" }
  | { do: "report-failure"; services: readonly string[]; why: Reason }
  | { do: "report-takeover"; services: readonly string[]; address: string; from: string; tookMs: number }
  | { do: "report-not-delivering"; service: string; why: Reason }
  | { do: "report-routes-refused"; peer: string; why: Reason }
  | { do: "report-conflict"; services: readonly string[]; conflict: Conflict }
  // Metrics, the log and readers of the state
  /** Adds the change to the history and the log. */
  | { do: "record-change"; change: AddressChange }
  | { do: "count-decision" }
  | { do: "count-feature-failure"; feature: string }
  | { do: "count-ring-verdicts"; count: number }
  | { do: "forget-address"; address: string }
  | { do: "log"; level: "info" | "warn" | "error"; message: string; fields?: Record<string, unknown> }
  /** Counters and round trips have changed. Reading them costs more, the more Services there are. */
  | { do: "publish-measurements"; services: number };

/** Returns an action that writes a log line. */
export function log(
  level: "info" | "warn",
  message: string,
  fields?: Record<string, unknown>,
): SpeakerAction {
  return { do: "log", level, message, fields };
}
