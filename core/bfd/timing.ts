import type { SteadyMs } from "#core/time/mod.ts";
import type { BfdContext, BfdParameters, BfdSession, PollSequence, SessionVariables } from "./session.ts";

/** RFC 5880 §6.8.3: the shortest interval while a session is not up, and while the Echo function is active. */
export const slowIntervalUs = 1_000_000;

const usPerMs = 1_000;

export function toUs(ms: number): number {
  return Math.round(ms * usPerMs);
}

export function toMs(us: number): number {
  return us / usPerMs;
}

/** §6.8.3: not less than a second until the session is up. */
export function desiredMinTx(parameters: BfdParameters, state: SessionVariables["SessionState"]): number {
  const configured = toUs(parameters.desiredMinTxIntervalMs);
  return state === "Up" ? configured : Math.max(configured, slowIntervalUs);
}

/** §6.8.3: not less than a second while Echo packets come back, which then find a failure sooner. */
export function requiredMinRx(parameters: BfdParameters, isEchoActive: boolean): number {
  const configured = toUs(parameters.requiredMinRxIntervalMs);
  return isEchoActive ? Math.max(configured, slowIntervalUs) : configured;
}

/** §6.8.2: the interval of periodic packets in microseconds, before jitter. */
export function transmitInterval({ inUse, bfd }: BfdSession): number {
  return Math.max(inUse.DesiredMinTxInterval, bfd.RemoteMinRxInterval);
}

/**
 * §6.8.7: up to a quarter shorter, so that systems do not send in step; at least a tenth shorter with Detect Mult 1.
 */
export function withJitter(interval: number, detectMult: number, random: () => number): number {
  return interval * (0.75 + (detectMult === 1 ? 0.15 : 0.25) * random());
}

/** When the periodic packet after one that is sent now is due: on a tick, if one lies within the jitter. */
export function nextPeriodicAt(
  interval: number,
  detectMult: number,
  { now, random, tickMs }: BfdContext,
): SteadyMs {
  const due = now + toMs(withJitter(interval, detectMult, random));
  if (tickMs === undefined) return due;
  const tick = Math.floor(due / tickMs) * tickMs;
  if (tick >= now + toMs(withJitter(interval, detectMult, least))) return tick;
  return tick + tickMs <= now + toMs(withJitter(interval, detectMult, most)) ? tick + tickMs : due;
}

const least = (): number => 0;
const most = (): number => 1;

/**
 * §6.8.4, Asynchronous mode: the longest allowed silence of the peer, in microseconds; undefined before its first
 * packet.
 */
export function detectionTime({ inUse, remote }: BfdSession): number | undefined {
  if (!remote) return undefined;
  return remote.detectMult * Math.max(inUse.RequiredMinRxInterval, remote.desiredMinTxInterval);
}

/** When the peer's silence ends the session. */
export function detectAt(session: BfdSession): SteadyMs | undefined {
  const time = detectionTime(session);
  if (time === undefined || session.receivedAt === undefined) return undefined;
  return session.receivedAt + toMs(time);
}

/** The peer's Detection Time for us, in microseconds: a final packet should be repeated for this long. */
export function remoteDetectionTime(session: BfdSession): number {
  return session.bfd.DetectMult * transmitInterval(session);
}

/** §6.8.9: never shorter than the peer allows, in microseconds; undefined if it does not loop back. */
export function echoInterval({ parameters, remote }: BfdSession): number | undefined {
  if (parameters.echoIntervalMs === undefined || !remote?.requiredMinEchoRxInterval) return undefined;
  return Math.max(toUs(parameters.echoIntervalMs), remote.requiredMinEchoRxInterval);
}

export function isEchoActive({ echo }: BfdSession): boolean {
  return echo.detectAt !== undefined;
}

/** §6.6: the peer requested no periodic packets. */
export function isRemoteDemanding({ bfd }: BfdSession): boolean {
  return bfd.RemoteDemandMode && bfd.SessionState === "Up" && bfd.RemoteSessionState === "Up";
}

/**
 * RFC 5880 §6.8.3: a changed interval starts a Poll Sequence. While the session is up, a longer transmit or a shorter
 * receive interval takes effect only after the peer has confirmed it.
 */
export function withIntervals(session: BfdSession): BfdSession {
  const { parameters, bfd, inUse } = session;
  const DesiredMinTxInterval = desiredMinTx(parameters, bfd.SessionState);
  const RequiredMinRxInterval = requiredMinRx(parameters, isEchoActive(session));
  const DetectMult = parameters.detectMult;
  const isChanged =
    DesiredMinTxInterval !== bfd.DesiredMinTxInterval || RequiredMinRxInterval !== bfd.RequiredMinRxInterval;
  if (bfd.RemoteDiscr === 0) {
    const now = { DesiredMinTxInterval, RequiredMinRxInterval };
    return { ...session, bfd: { ...bfd, ...now, DetectMult }, inUse: now, poll: "none" };
  }
  if (!isChanged && DetectMult === bfd.DetectMult) return session;
  const isUp = bfd.SessionState === "Up";
  return {
    ...session,
    bfd: { ...bfd, DesiredMinTxInterval, RequiredMinRxInterval, DetectMult },
    inUse: {
      DesiredMinTxInterval: isUp
        ? Math.min(DesiredMinTxInterval, inUse.DesiredMinTxInterval)
        : DesiredMinTxInterval,
      RequiredMinRxInterval: isUp
        ? Math.max(RequiredMinRxInterval, inUse.RequiredMinRxInterval)
        : RequiredMinRxInterval,
    },
    poll: isChanged ? pollAgain(session.poll) : session.poll,
  };
}

/** §6.5: the next answer may be to a packet from before the change, so another sequence follows. */
function pollAgain(poll: PollSequence): PollSequence {
  return poll === "none" ? "next" : poll === "active" ? "again" : poll;
}

/** §6.8.9: only while the session is up and the peer loops back. Missing packets count only after one came back. */
export function withEcho(session: BfdSession, { now }: BfdContext): BfdSession {
  const { hasPath, sequence, isProven, sendAt, detectAt } = session.echo;
  const interval = echoInterval(session);
  if (!hasPath || session.bfd.SessionState !== "Up" || interval === undefined)
    return sendAt === undefined ? session : { ...session, echo: { hasPath, sequence, isProven } };
  if (sendAt !== undefined) return session;
  const missedAt = isProven ? now + toMs(session.bfd.DetectMult * interval) : detectAt;
  return {
    ...session,
    echo: { ...session.echo, sendAt: now, ...(missedAt !== undefined && { detectAt: missedAt }) },
  };
}
