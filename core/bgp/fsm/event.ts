import type { Reason } from "#core/reason/mod.ts";
import type {
  BgpError,
  BgpMessage,
  CeaseReason,
  NotificationMessage,
  OpenMessage,
  RouteRefreshMessage,
  UpdateMessage,
} from "../codec/mod.ts";
import type { TimerName } from "./session.ts";

/** Start events. They all do the same here: whether we connect or listen is a parameter of the session. */
const startNames = [
  "ManualStart",
  "AutomaticStart",
  "ManualStart_with_PassiveTcpEstablishment",
  "AutomaticStart_with_PassiveTcpEstablishment",
  "AutomaticStart_with_DampPeerOscillations",
  "AutomaticStart_with_DampPeerOscillations_and_PassiveTcpEstablishment",
] as const;
type StartName = (typeof startNames)[number];

export function isStart(event: Event): boolean {
  return (startNames as readonly string[]).includes(event.type);
}

/** An administrator or the system (BFD, a limit) ends the session with this Cease and its RFC 9003 text. */
export interface StopEvent {
  readonly type: "ManualStop" | "AutomaticStop";
  readonly cease: CeaseReason;
  readonly text?: string;
  /** This is a restart: if the peer keeps routes (RFC 4724), the connection is closed without a NOTIFICATION. */
  readonly isRestart?: boolean;
}

export type PeerEndEvent =
  /** The connection failed: refused, unreachable, reset, or closed by the peer. `reason` is a text. */
  | {
      readonly type: "TcpConnectionFails";
      readonly reason: string;
      /** The default is that a connection has ended. */
      readonly why?: Reason;
      /** This side closed a connection that the peer still considers up. */
      readonly isGivenUp?: boolean;
    }
  | { readonly type: "NotifMsgVerErr" | "NotifMsg"; readonly message: NotificationMessage };

/**
 * The events of RFC 4271 §8.1, and SendHoldTimer_Expires of RFC 9687. We do not support the optional session attributes
 * DelayOpen and TrackTcpState, so events 12, 14, 15 and 20 cannot occur.
 */
export type Event =
  | { readonly type: StartName }
  | StopEvent
  | { readonly type: `${TimerName}_Expires` }
  /** A connection is up, opened by us or by the peer; the identifier goes into our OPEN. */
  | { readonly type: "Tcp_CR_Acked" | "TcpConnectionConfirmed"; readonly bgpIdentifier: number }
  | PeerEndEvent
  | { readonly type: "BGPOpen"; readonly message: OpenMessage }
  | { readonly type: "BGPHeaderErr" | "BGPOpenMsgErr" | "UpdateMsgErr"; readonly error: BgpError }
  /** RFC 4271 §6.8: another connection with the same peer is kept instead. */
  | { readonly type: "OpenCollisionDump" }
  | { readonly type: "KeepAliveMsg" }
  | { readonly type: "UpdateMsg"; readonly message: UpdateMessage }
  /** RFC 2918. */
  | { readonly type: "RouteRefreshMsg"; readonly message: RouteRefreshMessage }
  /** TCP accepted a whole UPDATE: it counts as a KEEPALIVE (RFC 4271 §8.2.2) and as progress (RFC 9687). */
  | { readonly type: "MessageSent" };

/** Returns the event for a received message. */
export function eventOfMessage(message: BgpMessage): Event {
  switch (message.type) {
    case "OPEN":
      return { type: "BGPOpen", message };
    case "KEEPALIVE":
      return { type: "KeepAliveMsg" };
    case "UPDATE":
      return { type: "UpdateMsg", message };
    case "ROUTE-REFRESH":
      return { type: "RouteRefreshMsg", message };
    case "NOTIFICATION": {
      const isVersionError = message.code === 2 && message.subcode === 1;
      return { type: isVersionError ? "NotifMsgVerErr" : "NotifMsg", message };
    }
  }
}

/** Returns the event for a message that could not be decoded. */
export function eventOfError(error: BgpError): Event {
  if (error.code === 1) return { type: "BGPHeaderErr", error };
  return { type: error.code === 2 ? "BGPOpenMsgErr" : "UpdateMsgErr", error };
}
