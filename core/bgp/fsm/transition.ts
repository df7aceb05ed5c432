import type { SteadyMs } from "#core/time/mod.ts";
import { active } from "./active.ts";
import { connect } from "./connect.ts";
import { established } from "./established.ts";
import { type Event, isStart } from "./event.ts";
import { idle } from "./idle.ts";
import { openConfirm } from "./open_confirm.ts";
import { openSent } from "./open_sent.ts";
import type { Context, Session, StateName, Step, TimerName, Timers } from "./session.ts";

const states: Readonly<Record<StateName, (session: Session, event: Event, context: Context) => Step>> = {
  Idle: idle,
  Connect: connect,
  Active: active,
  OpenSent: openSent,
  OpenConfirm: openConfirm,
  Established: established,
};

/** RFC 4271 §8.2.2: returns the session after an event, and the actions for the driver, in order. */
export function transition(session: Session, event: Event, context: Context): Step {
  // Events 1 and 3 to 7 are ignored in every state but Idle. So is TCP's progress before routes are exchanged.
  if (session.state !== "Idle" && isStart(event)) return [session, []];
  if (session.state !== "Established" && event.type === "MessageSent") return [session, []];
  const [next, actions] = states[session.state](withoutExpired(session, event), event, context);
  return [withDownSince(session.state, next, context.now), actions];
}

/** Sets `downSince` when Established ends; failed attempts do not change it. */
function withDownSince(before: StateName, session: Session, now: SteadyMs): Session {
  if ((before === "Established") === (session.state === "Established")) return session;
  const { downSince: _, ...rest } = session;
  return session.state === "Established" ? rest : { ...rest, downSince: now };
}

/** Stops the expired timer, whatever the state does with the event. */
function withoutExpired(session: Session, event: Event): Session {
  if (!event.type.endsWith("Timer_Expires")) return session;
  const name = event.type.slice(0, -"_Expires".length) as TimerName;
  const { [name]: _, ...timers }: Timers = session.timers;
  return { ...session, timers };
}
