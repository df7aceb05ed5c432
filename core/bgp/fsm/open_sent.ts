import { BgpError, type OpenMessage } from "../codec/mod.ts";
import type { Event } from "./event.ts";
import { failByTcp, failWith, retryPauseMs, tcpFailure, whileConnected } from "./failures.ts";
import { negotiate } from "./open_check.ts";
import { type Context, type Session, type Step, withJitter } from "./session.ts";
import { enter, restartHold, restartKeepalive, stay } from "./steps.ts";

/** Attempts while a router is not ready: quick ones for about two seconds, then slower ones for eight. */
const quickRetries = { attempts: 25, pauseMs: 80 };
const slowRetries = { attempts: 20, pauseMs: 400 };

/** RFC 4271 §8.2.2, OpenSent: our OPEN is sent; waits for the peer's. */
export function openSent(session: Session, event: Event, context: Context): Step {
  switch (event.type) {
    case "BGPOpen":
      return receiveOpen(session, event.message, context);
    case "TcpConnectionFails":
      return event.isGivenUp ? failByTcp(session, event, context) : closed(session, event.reason, context);
    default:
      return whileConnected(session, event, context);
  }
}

function receiveOpen(session: Session, open: OpenMessage, context: Context): Step {
  try {
    const negotiated = negotiate(session, session.bgpIdentifier, open);
    const confirmed = enter(session, "OpenConfirm", context.now, { timers: {}, negotiated });
    const timed = restartKeepalive(restartHold(confirmed, context), context);
    return stay(timed, { type: "send", message: { type: "KEEPALIVE" } });
  } catch (error) {
    if (error instanceof BgpError) return failWith(session, error, context);
    throw error;
  }
}

/**
 * The peer closed the connection before it sent anything. Routers do so while a neighbour is not configured, or while
 * they are not ready, such as FRR in the seconds after its start or after the last session. Nothing was negotiated, so
 * this is no oscillation: the ConnectRetryTimer is short for a while, so that we connect as soon as the router is
 * ready; then damping starts.
 */
function closed(session: Session, reason: string, context: Context): Step {
  const ConnectRetryCounter = session.ConnectRetryCounter + 1;
  const damped = ConnectRetryCounter - quickRetries.attempts - slowRetries.attempts;
  const pace = ConnectRetryCounter <= quickRetries.attempts ? quickRetries : slowRetries;
  const pauseMs =
    damped > 0 ? retryPauseMs(session, damped, context) : withJitter(pace.pauseMs, context.random);
  const ConnectRetryTimer = context.now + pauseMs;
  // A session that has worked proves that the router knows this node.
  const guess =
    session.flaps > 0
      ? ""
      : ": it may be waiting after an error, or have no neighbor configured for this node";
  const failure = tcpFailure(session, { reason: `${reason} before its OPEN${guess}` });
  const change = {
    timers: session.parameters.isPassive ? {} : { ConnectRetryTimer },
    ConnectRetryCounter,
    lastError: { at: context.now, ...failure },
  };
  return stay(enter(session, "Active", context.now, change), { type: "disconnect" });
}
