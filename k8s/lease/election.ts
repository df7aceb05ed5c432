import type { Moment, SteadyMs } from "#core/time/mod.ts";
import { type LeaseRecord, microTime } from "./record.ts";
import type { LeaseTiming } from "./timing.ts";

/**
 * One candidate's view of the election: client-go's leaderelection as a value, with time as an argument.
 *
 *     standby ── the record is free, expired, or names us ──► write ── acknowledged ──► leader
 *        ▲                                                                                │
 *        └──── another is named · the last renewal began renewDeadlineMs ago · released ──┘
 *
 * Safety. A leader counts its time from when the last acknowledged write BEGAN; a challenger counts from when it SAW
 * the record that it replaces, which is later, and its write is refused if the record has changed since. So the
 * leader has stopped `leaseMs - renewDeadlineMs` before another can begin, as long as neither clock runs faster than
 * the other by more than 3 : 2. No clock is compared with another's.
 */
export interface Election {
  readonly identity: string;
  /** Undefined: not read yet. */
  readonly seen?: Seen;
  /** The last known record may be outdated: a write failed, and it may still have been carried out. */
  readonly mustLook: boolean;
  /** When the last acknowledged write with our identity began; absent: we do not lead. */
  readonly renewed?: Moment;
}

export interface Seen {
  /** Undefined: there is no Lease. */
  readonly record?: LeaseRecord;
  /** A Lease that was deleted while we watched it: its holder may not know yet. */
  readonly deleted?: LeaseRecord;
  readonly resourceVersion: string;
  /** When we first saw this version. */
  readonly atMs: SteadyMs;
  /** The Lease can be taken at once, because its last holder can no longer lead. */
  readonly isFree: boolean;
}

export interface Claim {
  readonly record: LeaseRecord;
  /** The resourceVersion that the write must replace; undefined: the write creates the Lease. */
  readonly upon?: string;
}

export const beginning = (identity: string): Election => ({ identity, mustLook: true });

/** The leader's Pod. An identity is the Pod's name and a part that is unique for each process. */
export function podOf(identity: string): string {
  const end = identity.lastIndexOf("_");
  return end < 0 ? identity : identity.slice(0, end);
}

/** The Lease was read, or does not exist. */
export function looked(
  election: Election,
  record: LeaseRecord | undefined,
  resourceVersion: string,
  now: Moment,
): Election {
  const { seen: before, identity } = election;
  if (before && before.resourceVersion === resourceVersion) return { ...election, mustLook: false };
  const isFree = isFreeFor(identity, record, before);
  const deleted = record ? undefined : (before?.record ?? before?.deleted);
  const seen = { resourceVersion, atMs: now.steadyMs, isFree, record, deleted };
  const next = { ...election, mustLook: false, seen };
  return record?.holder === identity ? next : stoppedLeading(next);
}

function isFreeFor(identity: string, record: LeaseRecord | undefined, before: Seen | undefined): boolean {
  // The Lease was deleted while we watched it: its holder may not know yet.
  if (!record) return before?.record === undefined || isFreeFor(identity, before.record, before);
  if (record.holder === "" || record.holder === identity) return true;
  // An earlier process of our own Pod, which ended before this one started. A later one is another candidate.
  return before === undefined && podOf(record.holder) === podOf(identity);
}

/** A write was acknowledged: we hold the Lease from when the write began. */
export function acknowledged(
  election: Election,
  claim: Claim,
  resourceVersion: string,
  began: Moment,
  now: Moment,
): Election {
  const { record } = claim;
  const seen = { record, resourceVersion, atMs: now.steadyMs, isFree: true };
  const next = { ...election, mustLook: false, seen };
  return record.holder === election.identity ? { ...next, renewed: began } : stoppedLeading(next);
}

/** A request failed, but it may still have been carried out. */
export function unsure(election: Election): Election {
  return { ...election, mustLook: true };
}

export function stoppedLeading({ renewed: _, ...rest }: Election): Election {
  return rest;
}

/** Whether we may write now. The clock that shows more elapsed time counts, because the machine may have slept. */
export function mayLead({ renewed }: Election, { renewDeadlineMs }: LeaseTiming, now: Moment): boolean {
  return renewed !== undefined && since(renewed, now) < renewDeadlineMs;
}

/** Milliseconds until {@link mayLead} ends, if neither clock is set. */
export function leadsForMs({ renewed }: Election, { renewDeadlineMs }: LeaseTiming, now: Moment): number {
  return renewed === undefined ? 0 : Math.max(0, renewDeadlineMs - since(renewed, now));
}

function since(then: Moment, now: Moment): number {
  return Math.max(now.steadyMs - then.steadyMs, now.wallMs - then.wallMs);
}

/** How long to wait until {@link claim} may be written; undefined: the Lease must be read first. */
export function waitMs(election: Election, timing: LeaseTiming, now: Moment): number | undefined {
  const { seen, renewed, mustLook } = election;
  if (!seen || mustLook) return undefined;
  if (renewed) return Math.max(0, timing.renewEveryMs - (now.steadyMs - renewed.steadyMs));
  const { record, atMs, isFree } = seen;
  if (isFree) return 0;
  // The duration in the holder's record counts, even if it differs from ours.
  const durationMs = record && record.durationMs > 0 ? record.durationMs : timing.leaseMs;
  return Math.max(0, atMs + durationMs - now.steadyMs);
}

/** The record of another holder that may still lead. */
export function rival({ seen, identity, renewed }: Election): LeaseRecord | undefined {
  const record = seen?.record ?? seen?.deleted;
  return !renewed && seen && !seen.isFree && record?.holder !== identity ? record : undefined;
}

/** The {@link rival} can no longer lead, so its Lease can be taken before it expires. */
export function rivalGone(election: Election): Election {
  const { seen } = election;
  return seen ? { ...election, seen: { ...seen, isFree: true } } : election;
}

/** The record that makes or keeps us the leader. */
export function claim(
  { seen, identity, renewed }: Election,
  timing: LeaseTiming,
  now: Moment,
  about: Pick<LeaseRecord, "podUid" | "publishError"> = {},
): Claim {
  const time = microTime(now.wallMs);
  const before = seen?.record;
  const isOurs = before?.holder === identity;
  const record: LeaseRecord = {
    holder: identity,
    durationMs: timing.leaseMs,
    acquireTime: isOurs && renewed && before ? before.acquireTime : time,
    renewTime: time,
    transitions: before ? before.transitions + (isOurs ? 0 : 1) : 0,
    ...about,
  };
  return { record, ...(before && seen && { upon: seen.resourceVersion }) };
}

/** Whether the former leader released the Lease, or there was none. */
export function isHandedOver({ seen }: Election): boolean {
  return seen?.isFree === true && (seen.record?.holder ?? "") === "";
}

/** The record that releases the Lease, so that another replica need not wait; undefined if we do not hold it. */
export function release({ seen, identity }: Election, now: Moment): Claim | undefined {
  if (seen?.record?.holder !== identity) return undefined;
  const record = { ...seen.record, holder: "", durationMs: 1_000, renewTime: microTime(now.wallMs) };
  return { record, upon: seen.resourceVersion };
}
