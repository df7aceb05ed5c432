/**
 * The state machine of one BGP connection (RFC 4271 §8, with RFC 4486, 4724, 4760, 5492, 6286, 6608, 6793, 8950,
 * 9687), one file per state. A session is a value; timers are deadlines in it.
 *
 * ```ts
 * let [session, actions] = transition(newSession(parameters, now), { type: "ManualStart" }, { now, random });
 * nextDeadline(session); // when to call expiredTimers() at the latest
 * ```
 *
 * Optional in the RFC and not implemented: DelayOpen, TrackTcpState, CollisionDetectEstablishedState.
 */

export { type BackupKeepalives, backupKeepalives } from "./backup_keepalives.ts";
export { losesCollision } from "./collision.ts";
export { type Event, eventOfError, eventOfMessage } from "./event.ts";
export { Journal, type JournalEntry, type MessageCounts } from "./journal.ts";
export {
  acceptedSession,
  expiredTimers,
  type Failure,
  type FsmAction,
  type Negotiated,
  newSession,
  nextDeadline,
  type Restart,
  type Session,
  type SessionParameters,
  type StateName,
} from "./session.ts";
export { transition } from "./transition.ts";
