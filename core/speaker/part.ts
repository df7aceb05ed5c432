/*
 * Every feature of the speaker is a part. It reads the state and the other parts' results in its view, and yields actions.
 * The view notes what `decide` reads, and the part decides again when one of those values has changed.
 */
import type { BgpRecords, RouteChange } from "#core/bgp/routes/mod.ts";
import type {
  NetAdminState,
  NodeFacts,
  ReportedFacts,
  ReportTables,
  SpeakerState,
} from "#core/cluster/mod.ts";
import type { BgpPeer, Config } from "#core/config/mod.ts";
import type { ReadyPods } from "#core/ipam/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import type { Layer2Change } from "#core/l2/election/mod.ts";
import type { AddressText, Prefix } from "#core/net/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";
import type { ReturnRules } from "#core/traffic/mod.ts";
import type { Announcements } from "./announcements.ts";
import type { EventOf, FoundAreas, KernelArea, SpeakerAction, SpeakerEvent } from "./events.ts";
import type { Layer2Records } from "./layer2/records.ts";
import type { Members } from "./members/members.ts";
import type { KernelTables, SpeakerSettings } from "./settings.ts";
import type { KnownState } from "./state.ts";

export interface Part extends Wishes {
  /** The first phase in which it decides; by default "checking". */
  readonly from?: SpeakerPhase;
  /** After a decision, changes of Services and BGP sessions wait this long. */
  readonly pauseMs?: number;
  /** For events that are no fact of the state, or whose order matters. */
  readonly handles?: Handlers;
  decide?(view: View): Actions;
  /** When to decide although nothing has changed. It is read after each of its events and decisions. */
  nextDeadline?(): SteadyMs;
  /** What other parts may read. A value that is changed in place needs a `revision`. */
  results?(): Partial<Results>;
  /** Its fields of `GET /api/v1/state`, and its rows of the long lists there. */
  report?(view: View): Partial<SpeakerState>;
  readonly tables?: ReportTables;
  /** Readers are woken when this changes, as they are for the `newsIn` its report. */
  news?(view: View): unknown;
}

/** What any part may ask of the kernel, the probes and the start. */
export interface Wishes {
  /** Its share: the same object while nothing changes. While it is undefined, what the previous speaker left stays. */
  readonly kernel?: KernelState;
  /** What must last until the next speaker runs; by default all of its share. */
  leftBehind?(now: SteadyMs): KernelState | undefined;
  /** What it needs in {@link Results.found}. These are read again after each change. */
  readonly reads?: readonly KernelArea[];
  /** Those that it passes packets to, or would if their probes returned. */
  readonly gateways?: ReadonlySet<string>;
  /** While it is not ready: for how long at most the first announcement waits. */
  readonly delaysStartMs?: number;
}

// biome-ignore lint/suspicious/noConfusingVoidType: a method without actions returns nothing
export type Actions = Iterable<SpeakerAction> | void;
export type Yields = Generator<SpeakerAction, void>;
export type Handlers = {
  readonly [Type in SpeakerEvent["type"]]?: (event: EventOf<Type>, view: View) => Actions;
};

/** startup.ts says what each is for. */
export const phases = ["waiting", "joining", "checking", "starting", "running"] as const;
export type SpeakerPhase = (typeof phases)[number];

export interface Results {
  readonly phase: SpeakerPhase;
  readonly members: Pick<Members, "get" | "isAlive" | "isCapable" | "list">;
  readonly reported: Pick<ReportedFacts, "last" | "nextDeadline">;
  readonly nodeFacts: readonly NodeFacts[];
  /** The speakers that watch this one. */
  readonly watchers: readonly string[];
  /** How often a speaker was back that had counted as dead. */
  readonly reunions: number;
  /** Those that answer nothing. A speaker that has just started does not know them all. */
  readonly deadNodes: ReadonlySet<string>;
  readonly areDeadNodesKnown: boolean;
  /** The Pods of dead nodes that a proxy may choose, also if Kubernetes has just given them up. */
  readonly deadPods: readonly { readonly service: string; readonly slice: ReadyPods }[];
  /** Why the kernel refuses the rules that avoid them. */
  readonly deadPodsError: string | undefined;
  /** See settling.ts. */
  readonly isSettled: boolean;
  readonly settlingUntilMs: SteadyMs;
  readonly announcements: Omit<
    Announcements,
    "follow" | "wasAnnounced" | "proxyChecked" | "takeChanged" | "decide"
  >;
  /** What changed since the last one. Only later parts without a pause see every decision. */
  readonly decision: {
    readonly revision: number;
    readonly services: ReadonlySet<string>;
    readonly layer2: readonly Layer2Change[];
    readonly routes: readonly RouteChange[];
  };
  readonly layer2: Pick<Layer2Records, "get" | "values" | "ofService">;
  readonly routes: Pick<BgpRecords, "isAnnounced" | "isSent">;
  readonly peers: readonly BgpPeer[];
  /** The addresses of the sample by which a stand-in could check this node. */
  readonly standInChecks: readonly { service: string; address: AddressText; isClusterIp: boolean }[];
  /** How often a Service has answered the delivery check on its own address, through this node. */
  readonly answeredChecks: number;
  /** Undefined without NET_ADMIN. */
  readonly netAdmin: NetAdminState | undefined;
  readonly paths: ProvedPaths;
  /** The gateways that are probed in turn, and those whose verdict is awaited. */
  readonly probing: Readonly<Record<"used" | "awaited", ReadonlySet<string>>>;
  readonly blockedPaths: readonly string[];
  /** What the probes of all paths say. Undefined while one is awaited, or if none can be sent. */
  readonly pathProof: "proved" | "blocked" | "no-path" | undefined;
  /** The nodes whose rules are in place, also while their speaker restarts. Undefined until the paths are proved. */
  readonly passingNodes: ReadonlySet<string> | undefined;
  /** The addresses that have buckets. */
  readonly shared: ReadonlySet<string>;
  /** The addresses that wait for their rules before they are announced. */
  readonly held: ReadonlySet<string>;
  readonly returnMarks: ReturnRules["marks"];
  readonly found: FoundAreas;
  /** By part: the last share that the kernel was given, and why it is not in place. */
  readonly applied: ReadonlyMap<Wishes, { readonly share: KernelState | undefined; readonly error?: string }>;
}

export interface ProvedPaths {
  /** The next hop to a node, if that path is proved. */
  gatewayTo(node: string, address: string): string | undefined;
  /** The same, whatever the probes say. */
  possibleGateway(node: string, address: string): string | undefined;
  linkOf(address: string): string;
  /** An address of each link that has Services, with the node's subnet that holds it. Smaller subnets come first. */
  links(): { address: string; subnet: Prefix | undefined }[];
}

export interface View extends Readonly<KnownState>, Results {
  /** No part decides without one. */
  readonly config: Config;
  readonly now: Moment;
  readonly settings: SpeakerSettings;
  readonly tables: KernelTables;
  /** Of all parts, by name. */
  readonly wishes: ReadonlyMap<string, Wishes>;
  /** Whether one of these has changed since the part last asked about it. True the first time. */
  changed(...names: (keyof View)[]): boolean;
}

/** Those of the last decision. With a new configuration: all, and the `known` ones, which may have lost their address. */
export function changedServices(view: View, known: Iterable<string>): ReadonlySet<string> {
  const services = view.changed("decision") ? view.decision.services : new Set<string>();
  return view.changed("config") ? new Set([...view.announcements.services(), ...known]) : services;
}

/** Whether the kernel has yet to be given the part's share, and why the last one is not in place. */
export function shareStatus(
  { applied }: View,
  part: Wishes,
): { isPending: boolean; error: string | undefined } {
  const { share, error } = applied.get(part) ?? {};
  return { isPending: share !== part.kernel, error };
}
