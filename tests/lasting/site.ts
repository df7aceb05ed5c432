/** What a round needs from the place where it is played. The real cluster and the simulator each implement it. */

import type { Past } from "#cli/inspect/read_past.ts";
import type { Health } from "#core/report/mod.ts";
import type { Card } from "../network/shapes.ts";
import type { WatchedService } from "./workload.ts";

/** The switch drops this share of the frames that enter at one of the ports `from` and would leave at one of `to`. */
export interface Drop {
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly share: number;
}

/** What a fault does to the machines and the switches. */
export interface Damage {
  /** The nodes without power. A server's etcd, API server and kube-controller-manager end too, and start again at the repair. */
  readonly off?: readonly string[];
  /** The ports without a carrier. */
  readonly unplugged?: readonly string[];
  readonly drops?: readonly Drop[];
  /** The nodes on which the speaker's main thread is stopped. */
  readonly stalled?: readonly string[];
}

/** While there is load, each node's cards have this rate in both directions, and a queue of {@link queuedPackets}. */
export const linkBitsPerSecond = 100_000_000;
/** A queue that counts bytes would let small packets pass, and so spare the product's probes. */
export const queuedPackets = 64;

/** Traffic between the client and a Service, or else a node's own address on a card. It consists of many flows. */
export interface Load {
  readonly service?: WatchedService;
  readonly card?: Card;
  /** The traffic goes "in" to the cluster, or "out" to the client. */
  readonly direction: "in" | "out";
  readonly protocol: "tcp" | "udp";
  /** The rate of a UDP stream for each link. TCP takes what it gets. */
  readonly timesLinkRate?: number;
  /** The number of links among which the router divides the traffic. */
  readonly links: number;
  /** The rate of the links, if it is not the usual one. */
  readonly linkBitsPerSecond?: number;
}

/** A UDP stream from the client to a Service, or else from one node's card to another's. */
export interface Stream {
  readonly service?: WatchedService;
  readonly from?: Card;
  readonly card?: Card;
  readonly bitsPerSecond: number;
}

/** What an admin does to a node or to the cluster. Each step resolves when the admin's command would. */
export interface Admin {
  cordon(node: string): Promise<unknown>;
  /** Also waits until the node has its Pod of the workload. */
  uncordon(node: string): Promise<unknown>;
  /** `kubectl drain`: cordons the node, and evicts its Pods. They serve for 5 s after the eviction has begun. */
  drain(node: string): Promise<unknown>;
  /** A plain `poweroff`: the speaker gets SIGTERM, and the power goes when it has ended. No object changes. */
  shutDown(node: string): Promise<unknown>;
  /** `kubectl delete node`. */
  delete(node: string): Promise<unknown>;
  /** Switches the node on, and waits until its speaker is ready. A deleted Node registers again. */
  boot(node: string): Promise<unknown>;
  /** One step of a rolling update: deletes the speaker's Pod, and waits until the next one is ready. */
  replaceSpeaker(node: string): Promise<unknown>;
  /** Creates the ConfigMap that turns safe mode on. The speakers follow a moment later. */
  enterSafeMode(): Promise<unknown>;
  leaveSafeMode(): Promise<unknown>;
}

/** What a user does to objects. An object is identified by its kind, namespace and name. */
export interface User {
  create(object: object): Promise<unknown>;
  /** Applies a JSON merge patch. */
  patch(object: object, patch: object): Promise<unknown>;
  remove(object: object): Promise<unknown>;
  /** Ends all Pods of the workload, and resolves with the function that starts them again. */
  stopWorkload(how: "scale" | "delete"): Promise<() => Promise<unknown>>;
}

/**
 * A client that opens a new connection to each LoadBalancer Service (`servicesOf`) every {@link requestEveryMs}. A Pod on the node
 * `callerOf` sends a request to each cluster IP (`innerServicesOf`) as often, except while that node has no power.
 */
export interface Client extends AsyncDisposable {
  /**
   * When each failed request has begun, by the name of the Service of either kind. A request fails if it needs a retransmission,
   * or if the ingress answers with an error.
   */
  lost(): Promise<Record<string, number[]>>;
  /**
   * When the router has had a next hop for each Service that passes no packet. Ten requests a second can all miss one path of eight.
   * Only the simulator knows this.
   */
  deadPaths?(): Record<string, number[]>;
}

export const requestEveryMs = 100;

/** The exit code of `metallb status --json`, and the fields that the rules read. */
export interface Status {
  readonly exitCode: number;
  readonly services: { readonly reachable: number };
  readonly problems: readonly { readonly code: string; readonly severity: string }[];
}

export interface States {
  readonly status: Status;
  readonly healths: Readonly<Record<string, Health | undefined>>;
}

export type { Past };

/** With the default settings, the speakers lack NET_ADMIN, so each move of an address breaks its connections. */
export type Settings = "default" | "recommended";

export interface Site {
  readonly settings: Settings;
  readonly admin: Admin;
  readonly user: User;
  /** For how long a round watches that a lasting fault is quiet. */
  readonly quietMs: number;
  /** Resolves when the damage is done, with the function that repairs it. */
  damage(damage: Damage): Promise<() => Promise<unknown>>;
  /** Lets the Pods use all the CPU time of every node. */
  fillNodes(): Promise<AsyncDisposable>;
  /** Limits the rate of the nodes' links, and sends the traffic. */
  addLoad(load: Load): Promise<AsyncDisposable>;
  addStreams(streams: readonly Stream[]): Promise<AsyncDisposable>;
  startClient(): Promise<Client>;
  /**
   * Keeps busy connections to each Service open during the work. Returns how many broke, by the name of the Service. With "resets",
   * a connection that only stalls does not count, because a full link stalls some with any load balancer. The calling Pod holds
   * connections to the cluster IPs with TCP too. A connection through the ingress also breaks if the ingress answers with an error.
   */
  holdConnections(work: () => Promise<unknown>, counted?: "resets"): Promise<Record<string, number>>;
  /** When each held connection has broken, by the name of the Service. Only the simulator knows this. */
  breaks?(): Record<string, number[]>;
  /** The nodes that Kubernetes has set NotReady, together with their Pods. The list is empty if no server answers. */
  notReadyNodes(): Promise<string[]>;
  /** The command asks a server that works. If there is none, the result has an exit code other than 0, and no Services or problems. */
  status(): Promise<Status>;
  /** `status`, and the `health` that `metallb explain --json` gives each Service, by its name. */
  states(): Promise<States>;
  /** What `metallb incidents NAME --json` prints. */
  past(service: string): Promise<Past>;
  /** The last node to which `metallb history` says that each layer 2 Service has moved, by the name of the Service. */
  toldAnnouncers(): Promise<Record<string, string | undefined>>;
  /** The node to which the client's requests for each layer 2 Service are delivered, by the name of the Service. */
  announcers(): Promise<Record<string, string | undefined>>;
  /** The product's writes to the API server since that time, except for the leader Lease and for token and access reviews. */
  writesSince(time: number): Promise<string[]>;
}
