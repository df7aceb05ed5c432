import type { SteadyMs } from "#core/time/mod.ts";
import {
  bfdVersion,
  type ControlPacket,
  controlPacketBytes,
  type Diagnostic,
  diagnosticCode,
  type SessionState,
} from "./packet.ts";
import type { BfdContext, BfdSession, BfdStep, PollSequence, SessionAction } from "./session.ts";
import {
  isRemoteDemanding,
  nextPeriodicAt,
  toMs,
  toUs,
  transmitInterval,
  withEcho,
  withIntervals,
  withJitter,
} from "./timing.ts";

/** Changes the state. The diagnostic of a failure is kept for both sides to read, until the session is up again. */
export function enter(session: BfdSession, to: SessionState, now: SteadyMs, why?: Diagnostic): BfdSession {
  const LocalDiag = why ? diagnosticCode(why) : to === "Up" ? 0 : session.bfd.LocalDiag;
  return { ...session, since: now, bfd: { ...session.bfd, SessionState: to, LocalDiag } };
}

/**
 * The last step of each event: applies the intervals of the new state, sends what is due because something changed or
 * the peer polls, and sets the next deadlines.
 */
export function settle(
  before: BfdSession | undefined,
  after: BfdSession,
  context: BfdContext,
  isPolled = false,
): BfdStep {
  const actions: SessionAction[] = [];
  const from = before?.bfd.SessionState ?? "Down";
  if (from !== after.bfd.SessionState) actions.push({ type: "state", from, to: after.bfd.SessionState });
  let session = withIntervals(withEcho(after, context));
  if (isPolled) session = send(session, actions, context, true);
  else if (maySend(session) && differsFromLast(session)) session = send(session, actions, context, false);
  return [withTransmitTimer(session, context), actions];
}

const afterPacket: { readonly [Poll in PollSequence]?: PollSequence } = { pause: "next", next: "active" };

/** Sends a periodic packet, or the answer to a Poll, which does not affect the periodic ones (§6.8.7). */
export function send(
  session: BfdSession,
  actions: SessionAction[],
  context: BfdContext,
  isFinal: boolean,
): BfdSession {
  const { now } = context;
  const packet = packetOf(session, isFinal);
  actions.push({ type: "send", packet });
  if (isFinal) return { ...session, sentAt: now, lastSent: packet };
  const interval = transmitInterval(session);
  const transmitAt = nextPeriodicAt(interval, session.bfd.DetectMult, context);
  const poll = afterPacket[session.poll] ?? session.poll;
  return { ...session, sentAt: now, lastSent: packet, poll, transmitAt, transmitInterval: interval };
}

/** §6.8.7: a passive system sends nothing before it knows the peer's discriminator. */
function maySend({ parameters, bfd }: BfdSession): boolean {
  return !parameters.isPassive || bfd.RemoteDiscr !== 0;
}

/** §6.8.7: periodic packets are sent unless the peer wants none, or requested Demand mode and is not polled. */
export function maySendPeriodically(session: BfdSession): boolean {
  if (!maySend(session) || session.bfd.RemoteMinRxInterval === 0) return false;
  return !isRemoteDemanding(session) || session.poll !== "none";
}

/** §6.8.7 */
function packetOf({ bfd, parameters, poll }: BfdSession, isFinal: boolean): ControlPacket {
  return {
    version: bfdVersion,
    diag: bfd.LocalDiag,
    state: bfd.SessionState,
    poll: !isFinal && poll !== "none" && poll !== "pause",
    final: isFinal,
    // False because a thread of this process sends the packets: it dies with the control plane.
    controlPlaneIndependent: false,
    authenticationPresent: false,
    demand: bfd.DemandMode,
    multipoint: false,
    detectMult: bfd.DetectMult,
    length: controlPacketBytes,
    myDiscriminator: bfd.LocalDiscr,
    yourDiscriminator: bfd.RemoteDiscr,
    desiredMinTxInterval: bfd.DesiredMinTxInterval,
    requiredMinRxInterval: bfd.RequiredMinRxInterval,
    requiredMinEchoRxInterval: toUs(parameters.requiredMinEchoRxIntervalMs),
  };
}

/** §6.8.7: a packet that differs from the last one, apart from Poll and Final, may be sent early. */
function differsFromLast(session: BfdSession): boolean {
  const { lastSent } = session;
  if (!lastSent) return true;
  const next = packetOf(session, false);
  return (
    next.state !== lastSent.state ||
    next.diag !== lastSent.diag ||
    next.detectMult !== lastSent.detectMult ||
    next.yourDiscriminator !== lastSent.yourDiscriminator ||
    next.desiredMinTxInterval !== lastSent.desiredMinTxInterval ||
    next.requiredMinRxInterval !== lastSent.requiredMinRxInterval ||
    next.requiredMinEchoRxInterval !== lastSent.requiredMinEchoRxInterval
  );
}

/** §6.8.3: a shorter interval counts from the previous packet. */
function withTransmitTimer(session: BfdSession, { now, random }: BfdContext): BfdSession {
  if (!maySendPeriodically(session)) {
    const { transmitAt: _, transmitInterval: __, ...silent } = session;
    return silent;
  }
  const interval = transmitInterval(session);
  if (session.transmitInterval !== undefined && interval >= session.transmitInterval) return session;
  const due = (session.sentAt ?? now) + toMs(withJitter(interval, session.bfd.DetectMult, random));
  const transmitAt = Math.min(session.transmitAt ?? Infinity, due);
  return { ...session, transmitAt, transmitInterval: interval };
}
