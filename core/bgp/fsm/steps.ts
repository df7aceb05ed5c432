import type { SteadyMs } from "#core/time/mod.ts";
import { openMessage } from "./open_check.ts";
import {
  type Context,
  type FsmAction,
  type Session,
  type StateName,
  type Step,
  withJitter,
} from "./session.ts";

/** RFC 4271 §8.2.2, OpenSent: the suggested time to wait for the peer's OPEN. */
const openHoldTimeMaxMs = 240_000;
/** RFC 9687 §3.3: the minimum; twice the hold time if that is longer. */
const sendHoldTimeMinMs = 480_000;

/** Enters a state. `since` changes only if the state does. */
export function enter(
  session: Session,
  state: StateName,
  now: SteadyMs,
  change: Partial<Session> = {},
): Session {
  return { ...session, ...change, state, since: state === session.state ? session.since : now };
}

export function stay(session: Session, ...actions: FsmAction[]): Step {
  return [session, actions];
}

/** Opens a connection and enters Connect. */
export function toConnect(session: Session, context: Context, ...before: FsmAction[]): Step {
  const { now, random } = context;
  const timers = { ConnectRetryTimer: now + withJitter(session.parameters.connectRetryTimeMs, random) };
  return [enter(session, "Connect", now, { timers }), [...before, { type: "connect" }]];
}

/** The kernel of a router that hangs still accepts connections, so the OPEN gets no more time than the connection. */
export function openHoldTimeMs({ parameters }: Session): number {
  return Math.min(parameters.connectRetryTimeMs, openHoldTimeMaxMs);
}

/** The connection is up: sends OPEN and waits for the peer's. */
export function toOpenSent(session: Session, bgpIdentifier: number, { now }: Context): Step {
  const timers = { HoldTimer: now + openHoldTimeMs(session) };
  const message = openMessage(session, bgpIdentifier);
  return [enter(session, "OpenSent", now, { timers, bgpIdentifier }), [{ type: "send", message }]];
}

/** Restarts the HoldTimer, unless the negotiated time is zero. */
export function restartHold(session: Session, { now }: Context): Session {
  const holdTimeMs = session.negotiated?.holdTimeMs ?? 0;
  return holdTimeMs === 0
    ? session
    : { ...session, timers: { ...session.timers, HoldTimer: now + holdTimeMs } };
}

/** Restarts the KeepaliveTimer, unless the negotiated time is zero. */
export function restartKeepalive(session: Session, { now, random }: Context): Session {
  const timeMs = session.negotiated?.keepaliveTimeMs ?? 0;
  if (timeMs === 0) return session;
  return { ...session, timers: { ...session.timers, KeepaliveTimer: now + withJitter(timeMs, random) } };
}

/** RFC 9687 §3.2: runs in Established and restarts whenever TCP accepted data; not with a hold time of zero. */
export function restartSendHold(session: Session, { now }: Context): Session {
  const holdTimeMs = session.negotiated?.holdTimeMs ?? 0;
  if (holdTimeMs === 0) return session;
  const SendHoldTimer = now + Math.max(sendHoldTimeMinMs, 2 * holdTimeMs);
  return { ...session, timers: { ...session.timers, SendHoldTimer } };
}

/** KeepaliveTimer_Expires in OpenConfirm and Established. */
export function sendKeepalive(session: Session, context: Context): Step {
  return stay(restartKeepalive(session, context), { type: "send", message: { type: "KEEPALIVE" } });
}
