import type { PeerImport } from "#core/bgp/accepted/mod.ts";
import type { NodeFacts } from "#core/cluster/mod.ts";
import type { Config } from "#core/config/mod.ts";
import type { NodeView, ServiceView } from "#core/ipam/mod.ts";
import type { FoundRoutes, KernelState, NftTable, TableName } from "#core/kernel/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { FoundLinks, ReturnFacts, ReturnNumbers } from "#core/traffic/mod.ts";
import type { InterfaceState } from "./data_plane.ts";

/** A part of the speaker that wants something in the kernel. It says what, and never how or when it gets there. */
export interface Part {
  /** What it needs to find in {@link View.found}. These are read again after each change. */
  readonly reads?: readonly KernelArea[];
  /** When to decide although nothing has changed. */
  readonly decideAt?: SteadyMs;
  /** Called soon after anything in the view has changed. */
  decide?(view: View, now: SteadyMs): void;
  /** Its share: the same object while nothing changes. While it is undefined, what the previous speaker left stays. */
  kernel(): KernelState | undefined;
  /** What must last until the next speaker runs. */
  leftBehind(now: SteadyMs): KernelState | undefined;
}

export interface View {
  readonly config: Config;
  readonly nodes: ReadonlyMap<string, NodeView>;
  readonly nodeFacts: readonly NodeFacts[];
  /** All, also those of other load balancers. */
  readonly services: ReadonlyMap<string, ServiceView>;
  readonly interfaces: readonly InterfaceState[];
  /** Undefined until the BGP sessions have their peers. */
  readonly bgp: BgpView | undefined;
  /** Those that answer nothing. A speaker that has just started does not know them all. */
  readonly deadNodes: ReadonlySet<string>;
  readonly areDeadNodesKnown: boolean;
  /** See `Settling`. */
  readonly isSettled: boolean;
  readonly settlingUntilMs: SteadyMs;
  readonly found: FoundAreas;
  /** Why the part's share is not in place. */
  readonly error: string | undefined;
  /** Whether the kernel has yet to be given its share. */
  readonly isPending: boolean;
}

export interface BgpView {
  /** The address of an unnumbered peer is found by its session. */
  readonly sessions: ReturnFacts["sessions"];
  readonly imports?: readonly PeerImport[];
}

/** What can be read of the kernel, each as a whole. */
export interface FoundAreas {
  readonly [table: TableName]: NftTable | undefined;
  readonly routes?: FoundRoutes | { readonly error: string };
  readonly links?: FoundLinks;
}
export type KernelArea = keyof FoundAreas;

/** The flags that need `--net-admin`. */
export interface NetAdminSettings {
  /** For how long after a move connections are kept. */
  readonly keepConnectionsMs: number;
  /** For how long the connections of a missing node wait for its return. */
  readonly resetDelayMs: number;
  readonly answersPing: boolean;
  readonly avoidsDeadNodes: boolean;
  /** Marks the routes and rules that the speaker installs. */
  readonly routeProtocol: number;
  readonly returnNumbers: ReturnNumbers;
}
