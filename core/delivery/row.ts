/* One row of the table of checks: an address of a Service, on one path that clients take. */
import type { AddressText } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Hold } from "./hold.ts";
import type { Depth } from "./node_trial.ts";
import type { ServiceCheck, TrialResult } from "./types.ts";

/** The rounds that follow a fault take another second, or more if a reference fails too. */
export const checkIntervalMs = 1_250;
/** A fault is reported after this time, so that a Pod's restart is not, nor a router that installs a route. */
export const confirmMs = 10_000;
/** After so many trials without a result, the last one is not shown any more. */
export const unknownsMax = 3;

export type RowState =
  | "new"
  | "unproven"
  | "answers"
  | "losing"
  | "partly"
  | "mending"
  | "stopping"
  | "down"
  | "failed"
  | "stuck";
type Known = Exclude<TrialResult["result"], "unknown">;

interface StateRules {
  readonly on: Readonly<Record<Known, RowState>>;
  /** Follows if the same result still comes after this time. */
  readonly confirmed?: readonly [RowState, afterMs: number];
  readonly depth: Depth;
  /** Until the next trial: half of the time for which the result has been the same, within these limits. */
  readonly gapMs: readonly [least: number, most: number];
  /** When many rows are due, it comes after those that are less late than this. With 0 it does not wait for the next interval. */
  readonly patienceMs: number;
}

const usual = {
  answers: "answers",
  lossy: "losing",
  unproven: "unproven",
  silent: "stopping",
  fails: "failed",
} as const;
const lossy = { ...usual, lossy: "partly" } as const;

// biome-ignore format: a table
export const rowStates: Readonly<Record<RowState, StateRules>> = {
  new:      { depth: "routine",       gapMs: [1_000, 60_000],  patienceMs: 0,      on: { ...usual, unproven: "new" }, confirmed: ["unproven", 2_000] },
  /** It cannot be tried, or has never answered: a policy may admit only clients. */
  unproven: { depth: "known-silent",  gapMs: [1_000, 60_000],  patienceMs: 60_000, on: usual },
  answers:  { depth: "routine",       gapMs: [30_000, 30_000], patienceMs: 5_000,  on: usual },
  losing:   { depth: "burst",         gapMs: [3_500, 3_500],   patienceMs: 0,      on: usual, confirmed: ["partly", confirmMs] },
  partly:   { depth: "burst",         gapMs: [20_000, 20_000], patienceMs: 10_000, on: { ...lossy, answers: "mending" } },
  mending:  { depth: "burst",         gapMs: [2_500, 2_500],   patienceMs: 0,      on: { ...lossy, answers: "mending" }, confirmed: ["answers", 4_000] },
  stopping: { depth: "known-silent",  gapMs: [2_500, 30_000],  patienceMs: 0,      on: { ...usual, answers: "losing" }, confirmed: ["down", confirmMs] },
  /** It answers through no node. */
  down:     { depth: "known-silent",  gapMs: [5_000, 20_000],  patienceMs: 30_000, on: { ...usual, silent: "down" } },
  /** It answers through another node. */
  failed:   { depth: "known-failing", gapMs: [1_000, 10_000],  patienceMs: 10_000, on: usual, confirmed: ["stuck", confirmMs] },
  /** The same for so long that the address has left, if it can. */
  stuck:    { depth: "known-failing", gapMs: [1_000, 10_000],  patienceMs: 10_000, on: { ...usual, fails: "stuck" } },
};

export interface WantedRow {
  readonly address: AddressText;
  /** Through this node to a Pod, and the two ways to this node: by ARP or NDP, and through a router. */
  readonly path: "node" | "link" | "router";
  /** The router's BGPPeer. */
  readonly peer?: string;
  /**
   * "leading": this node announces the address at layer 2, or is among the first three that do so over BGP. Only these rows say
   * that a Service is down. "following": it is one of the other announcers. "standby": it may announce the address later.
   */
  readonly role: "cluster-ip" | "leading" | "following" | "standby";
  /** Set if it is in the sample, which judges the whole node: the namespace, or a Service that can harm no other namespace. */
  readonly tenant: string | undefined;
}

export interface CheckRow extends WantedRow {
  /** `namespace/name`. */
  readonly service: string;
  state: RowState;
  /** Since when the result is the same. */
  since: SteadyMs;
  last: TrialResult | undefined;
  /** Trials in a row without a result, and trials that did not pass. */
  unknowns: number;
  misses: number;
  /** When it last answered, and when the Service last changed. */
  passedAt: SteadyMs;
  changedAt: SteadyMs;
  /** It cannot fail before. */
  graceEndsAt: SteadyMs;
  /** When the last trial began that has ended. */
  triedAt: SteadyMs;
  dueAt: SteadyMs;
  /** When a user asked for a trial, or the address came to this node. */
  askedAt: SteadyMs;
  /** It answered just before its present state, and the Service has not changed in between. */
  hasStopped: boolean;
  /** While it answers partly. It follows only large changes, because each costs a write. */
  lostPercent: number | undefined;
  pods: ServiceCheck["pods"] | undefined;
  hold: Hold | undefined;
}

export function newRow(service: string, wanted: WantedRow, graceEndsAt: SteadyMs, now: SteadyMs): CheckRow {
  return {
    ...wanted,
    service,
    state: "new",
    since: now,
    last: undefined,
    unknowns: 0,
    misses: 0,
    passedAt: -Infinity,
    changedAt: -Infinity,
    graceEndsAt,
    triedAt: -Infinity,
    dueAt: now,
    askedAt: -Infinity,
    hasStopped: false,
    lostPercent: undefined,
    pods: undefined,
    hold: undefined,
  };
}

/** Applies a trial's finding. */
export function advance(row: CheckRow, found: TrialResult, now: SteadyMs): void {
  // A policy may admit the node itself, and not the one that has joined.
  if (row.last?.isOwn && !found.isOwn) row.passedAt = -Infinity;
  const result = resultOf(row, found, now);
  row.unknowns = result === "unknown" ? row.unknowns + 1 : 0;
  if (result !== "answers") row.misses++;
  if (result === "unknown") return;
  const { on, confirmed } = rowStates[row.state];
  const next = found.why ? "unproven" : on[result];
  // Only a leading row is worth a burst.
  const state =
    rowStates[next].depth === "burst" && (row.role !== "leading" || row.path !== "node") ? "answers" : next;
  if (state !== row.state || found.why !== row.last?.why) {
    row.since = now;
    row.hasStopped = row.passedAt > row.changedAt;
  }
  row.state = state === row.state && confirmed && now - row.since >= confirmed[1] ? confirmed[0] : state;
  row.last = found;
  if (found.why && found.why !== "no-sender") row.hold = undefined;
  if (isPassing(row)) row.passedAt = now;
  const percent = found.loss ? 5 * Math.round((20 * found.loss.lost) / found.loss.sent) : 0;
  if (row.state !== "partly" && row.state !== "mending") row.lostPercent = undefined;
  else if (row.state === "partly" && found.loss && !(Math.abs(percent - Number(row.lostPercent)) <= 10))
    row.lostPercent = percent;
  if (result === "unproven" && !found.why) row.passedAt = -Infinity;
}

function resultOf(
  { path, state, pods, passedAt, changedAt, since }: CheckRow,
  found: TrialResult,
  now: SteadyMs,
): TrialResult["result"] {
  // Clients have the MAC in their caches, and a move may cut their connections. So a fault of ARP must last first.
  const hasLasted =
    isFailing({ state }) || ((state === "stopping" || state === "down") && now - since >= confirmMs);
  if (path === "link" && found.result === "fails" && !hasLasted) return "silent";
  if (path !== "node") return found.result;
  if (found.result === "silent")
    return passedAt > -Infinity || found.nodePort || found.refusal === "closed" ? "silent" : "unproven";
  const isDoubtful = (pods === "all-here" || pods === "all-on-asker") && passedAt <= changedAt;
  return found.result === "fails" && !isFailing({ state }) && isDoubtful ? "unproven" : found.result;
}

export function isPassing({ state }: CheckRow): boolean {
  return state === "answers" || rowStates[state].depth === "burst";
}

export function isIpv6({ address }: CheckRow): boolean {
  return address.includes(":");
}

export function isFailing({ state }: Pick<CheckRow, "state">): boolean {
  return state === "failed" || state === "stuck";
}
