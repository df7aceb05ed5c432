import type { WireFault } from "./fault.ts";
import type { NodeState } from "./fields.ts";
import type { Endpoint } from "./messages.ts";
import type { Node } from "./node_table.ts";
import type { MemberlistSettings } from "./settings.ts";
import type { Wire } from "./wire.ts";

export interface MemberlistOptions {
  /** The node's name; MetalLB uses `spec.nodeName`. */
  name: string;
  /** The address at which others reach this node. */
  address: string;
  port: number;
  settings: MemberlistSettings;
  wire: Wire;
  /** At most 512 bytes. */
  metadata: Uint8Array;
  /** Returns a number in [0, 1). */
  random: () => number;
}

/** A member as callers see it. */
export interface MemberView extends Readonly<Node> {
  /** The members that suspect it, while it is suspected. */
  readonly accusers?: readonly string[];
}

export type StreamPurpose = "join" | "sync" | "ping";

/** What the driver has to do, in this order. */
export type MemberlistAction =
  | { readonly type: "datagram"; readonly to: Endpoint; readonly bytes: Uint8Array }
  /** Open a TCP connection, send, read one message, close; the answer comes back with the id. */
  | {
      readonly type: "stream";
      readonly id: number;
      readonly purpose: StreamPurpose;
      readonly to: Endpoint;
      readonly bytes: Uint8Array;
      readonly timeoutMs: number;
    }
  /** A new state, address or metadata; `was` is absent for a new member. */
  | { readonly type: "member"; readonly member: MemberView; readonly previous?: NodeState }
  /** The datagram was not a valid message of this ring. */
  | { readonly type: "fault"; readonly fault: WireFault; readonly from: Endpoint }
  /** Two hosts use one name: the first one counts. */
  | { readonly type: "conflict"; readonly node: string; readonly held: Endpoint; readonly claimed: Endpoint }
  /** A member speaks a version of the protocol that others do not; its list was not taken over. */
  | { readonly type: "incompatible"; readonly node: string; readonly reason: string }
  /** Another member refused this node's stream, with its reason. */
  | { readonly type: "refused"; readonly by: Endpoint; readonly error: string }
  /** A join or a sync is complete. */
  | { readonly type: "exchanged"; readonly with: Endpoint; readonly purpose: StreamPurpose }
  /** A member reported this node as suspect or dead, which it refuted. */
  | { readonly type: "refuted"; readonly accuser: string }
  /** Probes are answered over TCP only: UDP is blocked on the way. */
  | { readonly type: "tcp-only"; readonly node: string }
  /** This node's goodbye was sent often enough. */
  | { readonly type: "left" };
