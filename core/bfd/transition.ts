import type { SteadyMs } from "#core/time/mod.ts";
import {
  bfdVersion,
  type ControlPacket,
  controlPacketBytes,
  type Diagnostic,
  diagnostics,
  type SessionState,
} from "./packet.ts";
import type {
  BfdContext,
  BfdParameters,
  BfdSession,
  BfdStep,
  PollSequence,
  SessionAction,
  SessionEvent,
} from "./session.ts";
import {
  desiredMinTx,
  detectAt,
  echoInterval,
  isRemoteDemanding,
  nextPeriodicAt,
  requiredMinRx,
  toMs,
  toUs,
  transmitInterval,
  withEcho,
  withIntervals,
  withJitter,
} from "./timing.ts";

/** A new session in state Down (RFC 5880 §6.8.1), and its first packet unless it is passive. */
export function newSession(parameters: BfdParameters, LocalDiscr: number, context: BfdContext): BfdStep {
  const inUse = {
    DesiredMinTxInterval: desiredMinTx(parameters, "Down"),
    RequiredMinRxInterval: requiredMinRx(parameters, false),
  };
  const session: BfdSession = {
    parameters,
    bfd: {
      SessionState: "Down",
      RemoteSessionState: "Down",
      LocalDiscr,
      RemoteDiscr: 0,
      LocalDiag: 0,
      ...inUse,
      RemoteMinRxInterval: 1,
      RemoteDemandMode: false,
      DetectMult: parameters.detectMult,
    },
    since: context.now,
    poll: "none",
    inUse,
    echo: { hasPath: false, sequence: 0, isProven: false },
  };
  return settle(undefined, session, context);
}

/** The session after an event, and the actions for the driver, in order. */
export function transition(session: BfdSession, event: SessionEvent, context: BfdContext): BfdStep {
  switch (event.type) {
    case "packet":
      return receivePacket(session, event.packet, context);
    case "echo":
      return receiveEcho(session, event.sequence, context);
    case "postpone":
      return [{ ...session, postponedUntil: event.until }, []];
    case "echoPath":
      return settle(session, { ...session, echo: { ...session.echo, hasPath: event.isOpen } }, context);
    case "parameters":
      return settle(session, { ...session, parameters: event.parameters }, context);
    case "disable":
      if (session.bfd.SessionState === "AdminDown") return [session, []];
      return settle(session, enter(session, "AdminDown", context.now, "Administratively Down"), context);
    case "enable":
      if (session.bfd.SessionState !== "AdminDown") return [session, []];
      return settle(session, enter(session, "Down", context.now, "No Diagnostic"), context);
  }
}

/** RFC 5880 §6.8.6, after the packet passed the rules of reception. */
function receivePacket(session: BfdSession, packet: ControlPacket, context: BfdContext): BfdStep {
  if (isRoutine(session, packet)) return [{ ...session, receivedAt: context.now }, []];
  const updated: BfdSession = { ...withRemote(session, packet), receivedAt: context.now };
  const { SessionState } = updated.bfd;
  if (SessionState === "AdminDown") return settle(session, updated, context);
  const move = stateTable[SessionState][packet.state];
  return settle(
    session,
    move ? enter(updated, move.to, context.now, move.diag) : updated,
    context,
    packet.poll,
  );
}

/** Nearly every packet: both sides are up, and the peer repeats what it said last. */
function isRoutine({ bfd, remote }: BfdSession, packet: ControlPacket): boolean {
  return (
    bfd.SessionState === "Up" &&
    bfd.RemoteSessionState === "Up" &&
    packet.state === "Up" &&
    !packet.poll &&
    !packet.final &&
    packet.myDiscriminator === bfd.RemoteDiscr &&
    packet.demand === bfd.RemoteDemandMode &&
    packet.requiredMinRxInterval === bfd.RemoteMinRxInterval &&
    packet.detectMult === remote?.detectMult &&
    packet.desiredMinTxInterval === remote.desiredMinTxInterval &&
    packet.requiredMinEchoRxInterval === remote.requiredMinEchoRxInterval &&
    packet.diag === remote.diag
  );
}

function withRemote(session: BfdSession, packet: ControlPacket): BfdSession {
  const updated: BfdSession = {
    ...session,
    remote: packet,
    bfd: {
      ...session.bfd,
      RemoteDiscr: packet.myDiscriminator,
      RemoteSessionState: packet.state,
      RemoteDemandMode: packet.demand,
      RemoteMinRxInterval: packet.requiredMinRxInterval,
    },
  };
  return packet.final ? endPoll(updated) : updated;
}

/** §6.5, §6.8.3: the peer confirmed the values, so they take effect, unless they changed again since. */
function endPoll(session: BfdSession): BfdSession {
  const next: Partial<Record<PollSequence, PollSequence>> = { active: "none", again: "pause" };
  const poll = next[session.poll];
  if (poll === undefined) return session;
  if (poll === "pause") return { ...session, poll };
  const { DesiredMinTxInterval, RequiredMinRxInterval } = session.bfd;
  return { ...session, poll, inUse: { DesiredMinTxInterval, RequiredMinRxInterval } };
}

/** §6.8.5: an Echo packet came back. One that is older than the Detection Time is ignored. */
function receiveEcho(session: BfdSession, sequence: number, context: BfdContext): BfdStep {
  const { echo, bfd } = session;
  const interval = echoInterval(session);
  const isRecent = (echo.sequence - sequence) >>> 0 < bfd.DetectMult;
  if (echo.sendAt === undefined || interval === undefined || !isRecent) return [session, []];
  const detectAt = context.now + toMs(bfd.DetectMult * interval);
  return settle(session, { ...session, echo: { ...echo, isProven: true, detectAt } }, context);
}

/** When to call {@link tick} at the latest; Infinity for never. */
export function nextDeadline(session: BfdSession): SteadyMs {
  return Math.min(session.transmitAt ?? Infinity, session.echo.sendAt ?? Infinity, timeoutAt(session));
}

/** When missing control packets or Echo packets end the session; Infinity for never. */
export function timeoutAt(session: BfdSession): SteadyMs {
  const due = Math.min(detectAt(session) ?? Infinity, session.echo.detectAt ?? Infinity);
  return Math.max(due, session.postponedUntil ?? -Infinity);
}

/** Handles all expired deadlines: silence of the peer first, then packets to send. */
export function tick(session: BfdSession, context: BfdContext): BfdStep {
  const timedOut =
    timeoutAt(session) > context.now ? session : withEchoFailure(withSilence(session, context), context);
  const [settled, actions] = timedOut === session ? [session, []] : settle(session, timedOut, context);
  const sent: SessionAction[] = [...actions];
  let next = settled;
  if (next.transmitAt !== undefined && next.transmitAt <= context.now && maySendPeriodically(next))
    next = send(next, sent, context, false);
  return [sendEcho(next, sent, context), sent];
}

/** §6.8.4. The peer's discriminator is cleared (§6.8.1), because it may come back with another one. */
function withSilence(session: BfdSession, { now }: BfdContext): BfdSession {
  if ((detectAt(session) ?? Infinity) > now) return session;
  const { receivedAt: _, remote: __, ...deaf } = session;
  const forgotten: BfdSession = {
    ...deaf,
    bfd: {
      ...session.bfd,
      RemoteDiscr: 0,
      RemoteSessionState: "Down",
      RemoteDemandMode: false,
      RemoteMinRxInterval: 1,
    },
  };
  const isLost = session.bfd.SessionState === "Init" || session.bfd.SessionState === "Up";
  return isLost ? enter(forgotten, "Down", now, "Control Detection Time Expired") : forgotten;
}

/** §6.8.5. If this side was delayed and sent no Echo packets, missing ones do not count. */
function withEchoFailure(session: BfdSession, { now }: BfdContext): BfdSession {
  const { echo, bfd } = session;
  const interval = echoInterval(session);
  if (interval === undefined || echo.sendAt === undefined || (echo.detectAt ?? Infinity) > now)
    return session;
  if (now - echo.sendAt > toMs(interval))
    return { ...session, echo: { ...echo, detectAt: now + toMs(bfd.DetectMult * interval) } };
  return enter(session, "Down", now, "Echo Function Failed");
}

/** §6.8.9: at the interval that both sides allow, with jitter as for control packets. */
function sendEcho(session: BfdSession, actions: SessionAction[], context: BfdContext): BfdSession {
  const { echo } = session;
  const interval = echoInterval(session);
  if (interval === undefined || echo.sendAt === undefined || echo.sendAt > context.now) return session;
  const sequence = (echo.sequence + 1) >>> 0;
  actions.push({ type: "sendEcho", sequence });
  const sendAt = nextPeriodicAt(interval, session.bfd.DetectMult, context);
  return { ...session, echo: { ...echo, sequence, sendAt } };
}

interface Move {
  readonly to: SessionState;
  /** Becomes bfd.LocalDiag; absent if the move is not a failure. */
  readonly diag?: Diagnostic;
}

const signaledDown: Move = { to: "Down", diag: "Neighbor Signaled Session Down" };

/**
 * RFC 5880 §6.8.6: the next bfd.SessionState by received state; a missing entry changes nothing. A session that is
 * AdminDown ignores received states (§6.8.16).
 */
const stateTable: Readonly<Record<SessionState, { readonly [Received in SessionState]?: Move }>> = {
  AdminDown: {},
  Down: { Down: { to: "Init" }, Init: { to: "Up" } },
  Init: { AdminDown: signaledDown, Init: { to: "Up" }, Up: { to: "Up" } },
  Up: { AdminDown: signaledDown, Down: signaledDown },
};

/** Changes the state. The diagnostic of a failure is kept for both sides to read, until the session is up again. */
export function enter(session: BfdSession, to: SessionState, now: SteadyMs, why?: Diagnostic): BfdSession {
  const LocalDiag = why ? diagnostics.indexOf(why) : to === "Up" ? 0 : session.bfd.LocalDiag;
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
function maySendPeriodically(session: BfdSession): boolean {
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
    // We never request Demand mode.
    demand: false,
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
