import { reason } from "#core/reason/mod.ts";
import { active } from "./active.ts";
import type { Event } from "./event.ts";
import { tcpFailure } from "./failures.ts";
import type { Context, Session, Step } from "./session.ts";
import { toConnect } from "./steps.ts";

/** RFC 4271 §8.2.2, Connect: waits for the TCP connection that it opened. Only its timer differs from Active. */
export function connect(session: Session, event: Event, context: Context): Step {
  if (event.type !== "ConnectRetryTimer_Expires") return active(session, event, context);
  const text = `TCP connection: no answer within ${session.parameters.connectRetryTimeMs / 1000} s`;
  const failure = tcpFailure(session, { reason: text, why: reason("session.no-answer") });
  const waiting = { ...session, lastError: { at: context.now, ...failure } };
  return toConnect(waiting, context, { type: "disconnect" });
}
