import type { IpAddress } from "#core/net/mod.ts";
import type { ReturnNumbers } from "#core/traffic/mod.ts";
import type { RingSettings } from "./members/ring_peers.ts";

/** `--takeover-delay=auto` begins with it. With the ring's 0.6 s, it is about the time that MetalLB needs. */
export const waitingDelayMs = 5_000;

export interface SpeakerSettings extends RingSettings {
  /** The product's own. */
  readonly namespace: string;
  readonly loadBalancerClass: string;
  readonly ignoreExcludeLabel: boolean;
  /** Decides and shows everything, but sends nothing on the network. */
  readonly recordOnly: boolean;
  /** Without a data plane there are no heartbeats to wait for. */
  readonly hasDataPlane: boolean;
  /** Other speakers are asked to check that this node delivers. */
  readonly checksDelivery?: boolean;
  /** How long another speaker answers for this node after its speaker has stopped; 0 or absent: not at all. */
  readonly standInMs?: number;
  /** A silent speaker fails this much later. The same on all nodes. members/takeover.ts has the rule for "auto". */
  readonly takeoverDelayMs?: number | "auto";
  /** Undefined without `--net-admin`. */
  readonly netAdmin?: NetAdminSettings;
}

/** Tables of the kernel that are too large to send with events, and rarely needed. */
export interface KernelTables {
  /** By address. */
  neighbourMacs(): ReadonlyMap<string, string>;
  /** The address is in the subnet of one of the node's interfaces. */
  isConnected(address: IpAddress): boolean;
}

/** The flags that need `--net-admin`. */
export interface NetAdminSettings {
  /** For how long after a move connections are kept. */
  readonly keepConnectionsMs: number;
  /** For how long the connections of a missing node wait for its return. */
  readonly resetDelayMs: number;
  readonly answersPing: boolean;
  readonly avoidsDeadNodes: boolean;
  readonly drainsOnCordon?: boolean;
  /** Marks the routes and rules that the speaker installs. */
  readonly routeProtocol: number;
  readonly returnNumbers: ReturnNumbers;
}
