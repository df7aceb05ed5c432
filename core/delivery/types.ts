import type { Mac } from "#core/net/mod.ts";

/** Where a SYN goes, so that it passes one node. */
export interface Target {
  readonly address: string;
  readonly port: number;
  /**
   * The node's MACs if the address is a Service's: the frame goes to the first, and the reply must come from one of
   * them. Empty if the address is the node's own, with a node port; the packet is then routed.
   */
  readonly macs: readonly Mac[];
  /** The sender's interface if there are MACs, and its address otherwise. */
  readonly from: string;
  /** The MAC is a router's, which may send the SYN back. Only for a node's own tries: messages leave it out. */
  readonly isRouter?: true;
  /** A Service's address without MACs: the SYN passes the sender's own proxy. Messages leave this out too. */
  readonly isOwn?: true;
}

export interface Tries {
  readonly target: Target;
  readonly syns: number;
  /** A bare ACK is answered by the Pod's kernel with a reset, also when the application accepts nothing. */
  readonly acks: number;
}

/** What came back. The rest of the tries got no reply. */
export interface Tally {
  /** 0: the sender has no such interface or address. */
  sent: number;
  /** SYN-ACKs. */
  answered: number;
  /** Resets. */
  refused: number;
  /**
   * Replies from another MAC: the node passed the packet on unchanged, or its proxy uses direct server return. Also
   * SYN-ACKs that came through a tunnel.
   */
  elsewhere: number;
  /** The node has forwarded the reset of a SYN. So that came from the Pod, and not from a policy that rejects the sender. */
  isClosed?: true;
  /** While it asked by ARP or NDP, the sender heard another speaker's request for the address. */
  hasHeard?: true;
}

/** A way to check one node from another. Its targets have the first of the Service's ports. */
export interface Path {
  /** The other node. */
  readonly node: string;
  readonly target: Target;
  /** Tried too if the target does not reply, and instead if replies come from elsewhere. */
  readonly nodePort?: Target;
}

/** How a router is checked that was sent the route for an address. */
export interface RouterCheck {
  /** Through the router to another node. */
  readonly toNode: Target;
  readonly asker: Path;
}

/** The nodes that can ask for an address by ARP or NDP; at least one. `own` is the same request from this node. */
export interface LinkCheck {
  readonly neighbours: readonly (Path & { readonly own: Target })[];
}

/** How this node is checked for one address of a Service. */
export interface ServiceCheck {
  /** TCP; at least one. */
  readonly ports: readonly { readonly port: number; readonly nodePort?: number }[];
  /** Those of another protocol, or too many. */
  readonly hasOtherPorts: boolean;
  /** externalTrafficPolicy Local. */
  readonly isLocal: boolean;
  /** Two nodes may send the check to different Pods, so a difference between them may be a Pod's fault. */
  readonly hasOwnPods: boolean;
  /**
   * "all-here": under the policy Cluster, this node has all Pods. A network policy then sees the asker's address, while other
   * nodes translate it to one that the policy may admit. "all-on-asker": with direct server return their replies stay inside
   * the asker, where it does not hear them. "shared": every node reaches the same Pods, and some are on other nodes.
   */
  readonly pods: "all-here" | "all-on-asker" | "shared" | "other";
  /** Other nodes to whose Pods this one sends. */
  readonly podNodes: readonly string[];
  /** From this node itself, if it is the only node, or has some of the Pods. */
  readonly own?: Target;
  /** From the nodes that check this one. None if it is the only node. */
  readonly askers: readonly Path[];
  /** To the nodes that this one is compared with. */
  readonly references: readonly Path[];
}

/** A check that this node fails while another node passes it. */
export interface DeliveryFailure {
  readonly service: string;
  readonly serviceAddress: string;
  /** What was tried: the Service's address, or the node's with a node port. */
  readonly address: string;
  readonly port: number;
  /** The node that sent the SYNs. */
  readonly by: string;
  /** The node that passed. */
  readonly reference: string;
}

export type WhyUnchecked =
  | "off"
  | "no-tcp"
  | "source-ranges"
  | "no-endpoint"
  | "affinity"
  | "not-pods"
  | "no-sender";
export type CheckPlan = ServiceCheck | RouterCheck | LinkCheck | WhyUnchecked;

/** What a trial has found. */
export interface TrialResult {
  /**
   * "silent": also through other nodes. "fails": only through this node. "unproven": nothing answers, but clients may still
   * get through. "unknown": nothing new was learned.
   */
  readonly result: "answers" | "lossy" | "silent" | "fails" | "unproven" | "unknown";
  readonly why?: WhyUnchecked;
  readonly port?: number;
  /** The node whose SYN was answered. */
  readonly by?: string;
  readonly usesNodePort?: boolean;
  /** The node has tried by itself, which says nothing about the network. */
  readonly isOwn?: true;
  /** Set if this node port answers, so that only the address does not. */
  readonly nodePort?: number;
  /** Resets came back. "closed": for every port of the Service, and from its Pods. */
  readonly refusal?: "closed" | "rejected";
  /** Of the last bursts. `apart`: the nodes with Pods that did not hear this one. */
  readonly loss?: { readonly lost: number; readonly sent: number; readonly apart: readonly string[] };
  readonly failure?: Omit<DeliveryFailure, "service" | "serviceAddress">;
}
