import type { IpAddress } from "#core/net/mod.ts";
import type { ReturnNumbers } from "#core/traffic/mod.ts";
import type { RingSettings } from "./members/ring_peers.ts";

/** The flags of the speaker that its core reads. */
export interface SpeakerSettings extends RingSettings {
  /** The namespace in which metallb-ts runs. */
  readonly namespace: string;
  readonly loadBalancerClass: string;
  readonly ignoreExcludeLabel: boolean;
  /** The speaker decides and reports everything, but sends nothing on the network. */
  readonly recordOnly: boolean;
  /** Whether the worker thread for ARP, NDP and heartbeats runs. Without it, there are no heartbeats to wait for. */
  readonly hasDataPlane: boolean;
  /** Whether other speakers are asked to check that this node delivers traffic to Pods. */
  readonly checksDelivery?: boolean;
  /**
   * How long another speaker answers ARP and NDP for this node after its speaker has stopped. 0 or absent turns that
   * off.
   */
  readonly standInMs?: number;
  /**
   * The failover delay: how much later an unreachable speaker counts as failed. It must be the same on all nodes. The
   * part "takeover-delay" has the rule for "auto".
   */
  readonly takeoverDelayMs: number | "auto";
  /** The settings of `--net-admin`, or undefined without that flag. */
  readonly netAdmin?: NetAdminSettings;
}

/** Looks up kernel data that is too large to send with events, and rarely needed. */
export interface KernelTables {
  /** Returns the MAC addresses in the neighbour table, by IP address. */
  neighbourMacs(): ReadonlyMap<string, string>;
  /** Whether the address is in the subnet of one of the node's interfaces. */
  isConnected(address: IpAddress): boolean;
}

/** The flags that need `--net-admin`. */
export interface NetAdminSettings {
  /** How long connections are forwarded after an address has moved. */
  readonly keepConnectionsMs: number;
  /** How long TCP resets are held back, so that the connections of an unreachable node survive if it returns. */
  readonly resetDelayMs: number;
  readonly answersPing: boolean;
  readonly avoidsDeadNodes: boolean;
  readonly drainsOnCordon?: boolean;
  /** The protocol number that identifies the routes and routing rules that the speaker installs. */
  readonly routeProtocol: number;
  readonly returnNumbers: ReturnNumbers;
}
