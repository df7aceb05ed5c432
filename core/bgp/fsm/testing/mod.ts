/** Shared by tests: a session in each state, and an example of each event. */
import { bgpError, ipv4Unicast, type OpenMessage } from "../../codec/mod.ts";
import {
  type Event,
  newSession,
  type Session,
  type SessionParameters,
  type StateName,
  transition,
} from "../mod.ts";

export const parameters: SessionParameters = {
  localAS: 64512,
  peerAS: 64513,
  holdTimeMs: 90_000,
  connectRetryTimeMs: 10_000,
  idleHoldTimeMs: 250,
  idleHoldTimeMaxMs: 10_000,
  isPassive: false,
  families: [ipv4Unicast],
};

export const open: OpenMessage = {
  type: "OPEN",
  myAS: 64513,
  holdTimeSeconds: 30,
  bgpIdentifier: 0x0a000002,
  capabilities: [
    { name: "Multiprotocol", value: ipv4Unicast },
    { name: "FourOctetAs", value: 64513 },
  ],
};

/** An example of each event. */
export const examples: Readonly<Record<Event["type"], Event>> = {
  ManualStart: { type: "ManualStart" },
  ManualStop: { type: "ManualStop", cease: "Administrative Shutdown", text: "bye" },
  AutomaticStart: { type: "AutomaticStart" },
  ManualStart_with_PassiveTcpEstablishment: { type: "ManualStart_with_PassiveTcpEstablishment" },
  AutomaticStart_with_PassiveTcpEstablishment: { type: "AutomaticStart_with_PassiveTcpEstablishment" },
  AutomaticStart_with_DampPeerOscillations: { type: "AutomaticStart_with_DampPeerOscillations" },
  AutomaticStart_with_DampPeerOscillations_and_PassiveTcpEstablishment: {
    type: "AutomaticStart_with_DampPeerOscillations_and_PassiveTcpEstablishment",
  },
  AutomaticStop: { type: "AutomaticStop", cease: "BFD Down" },
  ConnectRetryTimer_Expires: { type: "ConnectRetryTimer_Expires" },
  HoldTimer_Expires: { type: "HoldTimer_Expires" },
  KeepaliveTimer_Expires: { type: "KeepaliveTimer_Expires" },
  IdleHoldTimer_Expires: { type: "IdleHoldTimer_Expires" },
  SendHoldTimer_Expires: { type: "SendHoldTimer_Expires" },
  Tcp_CR_Acked: { type: "Tcp_CR_Acked", bgpIdentifier: 0x0a000001 },
  TcpConnectionConfirmed: { type: "TcpConnectionConfirmed", bgpIdentifier: 0x0a000001 },
  TcpConnectionFails: { type: "TcpConnectionFails", reason: "TCP connection closed by the peer" },
  BGPOpen: { type: "BGPOpen", message: open },
  BGPHeaderErr: {
    type: "BGPHeaderErr",
    error: bgpError("Message Header Error", "Bad Message Type", "type 9"),
  },
  BGPOpenMsgErr: { type: "BGPOpenMsgErr", error: bgpError("OPEN Message Error", "Unspecific", "short") },
  OpenCollisionDump: { type: "OpenCollisionDump" },
  NotifMsgVerErr: {
    type: "NotifMsgVerErr",
    message: { type: "NOTIFICATION", code: 2, subcode: 1, data: Uint8Array.of(0, 4) },
  },
  NotifMsg: {
    type: "NotifMsg",
    message: { type: "NOTIFICATION", code: 6, subcode: 2, data: new Uint8Array(0) },
  },
  KeepAliveMsg: { type: "KeepAliveMsg" },
  UpdateMsg: {
    type: "UpdateMsg",
    message: { type: "UPDATE", withdrawn: [], attributes: {}, nlri: [], problems: [] },
  },
  UpdateMsgErr: {
    type: "UpdateMsgErr",
    error: bgpError("UPDATE Message Error", "Malformed Attribute List", "short"),
  },
  RouteRefreshMsg: {
    type: "RouteRefreshMsg",
    message: { type: "ROUTE-REFRESH", afi: 1, subtype: 0, safi: 1 },
  },
  MessageSent: { type: "MessageSent" },
};

export const context = { now: 1_000, random: () => 0 };

export function run(session: Session, ...events: Event[]): Session {
  return events.reduce((before, event) => transition(before, event, context)[0], session);
}

const { ManualStart, Tcp_CR_Acked, TcpConnectionFails, BGPOpen, KeepAliveMsg } = examples;
export const idle = newSession(parameters, 0);
export const sessions: Readonly<Record<StateName, Session>> = {
  Idle: idle,
  Connect: run(idle, ManualStart),
  Active: run(idle, ManualStart, Tcp_CR_Acked, TcpConnectionFails),
  OpenSent: run(idle, ManualStart, Tcp_CR_Acked),
  OpenConfirm: run(idle, ManualStart, Tcp_CR_Acked, BGPOpen),
  Established: run(idle, ManualStart, Tcp_CR_Acked, BGPOpen, KeepAliveMsg),
};
