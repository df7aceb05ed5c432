/**
 * Bidirectional Forwarding Detection (RFC 5880) over one hop (RFC 5881) and several (RFC 5883): the packet, the table
 * of reception rules, and the session as a value with deadlines. Asynchronous mode, the Echo function, the peer's
 * Demand mode, the passive role; authentication is off.
 *
 * ```ts
 * let [session, actions] = newSession(parameters, localDiscr, { now, random });
 * const received = receiveControlPacket({ payload, ttl, portMinimumTtl: 255 }, sessions);
 * if ("packet" in received) [session, actions] = transition(session, { type: "packet", packet: received.packet }, { now, random });
 * nextDeadline(session); // when to call tick() at the latest
 * ```
 */

export { decodeEchoPacket, echoFrame, encodeEchoPacket, readEchoFrame, type SeenFrame } from "./echo.ts";
export {
  bfdPorts,
  type ControlPacket,
  diagnosticName,
  echoEtherTypes,
  encodeControlPacket,
  type SessionState,
  singleHopTtl,
  sourcePorts,
  yourDiscriminatorAt,
} from "./packet.ts";
export { type DiscardReason, receiveControlPacket } from "./reception.ts";
export type {
  BfdContext,
  BfdParameters,
  BfdSession,
  BfdStep,
  SessionAction,
  SessionEvent,
} from "./session.ts";
export {
  detectionTime,
  echoInterval,
  isEchoActive,
  remoteDetectionTime,
  toMs,
  transmitInterval,
} from "./timing.ts";
export { newSession, nextDeadline, tick, timeoutAt, transition } from "./transition.ts";
