/** Address of a member: canonical address text and a port, the same for UDP and TCP. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** Minimum, maximum and current version of memberlist's protocol, then of the delegate's (MetalLB has none: 0). */
export type Versions = readonly number[];

/** As memberlist v0.5.1 with its LAN and WAN profiles: supports 1 to 5, uses 2. */
export const ownVersions: Versions = [1, 5, 2, 0, 0, 0];

/** Without a source (empty address, port 0) the answer goes to the sender of the datagram. */
export interface Ping {
  readonly type: "ping";
  readonly seqNo: number;
  readonly node: string;
  readonly sourceAddr: string;
  readonly sourcePort: number;
  readonly sourceNode: string;
}

/** Asks the receiver to ping another member; with `nack` it also reports when it got no answer. */
export interface IndirectPing extends Omit<Ping, "type"> {
  readonly type: "indirect-ping";
  readonly target: string;
  readonly port: number;
  readonly nack: boolean;
}

export interface Ack {
  readonly type: "ack";
  readonly seqNo: number;
  readonly payload: Uint8Array;
}

export interface Nack {
  readonly type: "nack";
  readonly seqNo: number;
}

export interface Suspect {
  readonly type: "suspect";
  readonly incarnation: number;
  readonly node: string;
  readonly from: string;
}

export interface Alive {
  readonly type: "alive";
  readonly incarnation: number;
  readonly node: string;
  readonly addr: string;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly vsn: Versions;
}

/** If `from` equals `node`, the member left. */
export interface Dead {
  readonly type: "dead";
  readonly incarnation: number;
  readonly node: string;
  readonly from: string;
}

/** The states of a member; the index is the number on the wire. */
export const nodeStates = ["alive", "suspect", "dead", "left"] as const;
export type NodeState = (typeof nodeStates)[number];

/** One member in a full exchange of states. */
export interface PushNodeState {
  readonly name: string;
  readonly addr: string;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly incarnation: number;
  readonly state: NodeState;
  readonly vsn: Versions;
}

export interface PushPull {
  readonly type: "push-pull";
  readonly isJoin: boolean;
  readonly nodes: readonly PushNodeState[];
  readonly userState: Uint8Array;
}

/** A message of the application. MetalLB has none, so it is read and ignored. */
export interface UserMessage {
  readonly type: "user";
  readonly payload: Uint8Array;
}

/** The reason why the other side of a stream refused. */
export interface ErrorMessage {
  readonly type: "error";
  readonly error: string;
}

export type PacketMessage = Ping | IndirectPing | Ack | Nack | Suspect | Alive | Dead | UserMessage;
export type StreamMessage = Ping | Ack | PushPull | UserMessage | ErrorMessage;
export type MemberlistMessage = PacketMessage | StreamMessage;
export type MemberlistMessageType = MemberlistMessage["type"];
