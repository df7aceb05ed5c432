/*
 * Computes from the record of incidents when a Service, a namespace or the whole cluster was up, partly down, down or unobserved.
 */
import { type ClusterState, servicePhases } from "#core/cluster/mod.ts";
import { namespaceOf } from "#core/delivery/mod.ts";
import type { Availability, PastQuery } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { cachedBySelection } from "./incidents.ts";
import { recordedFromMs } from "./planned.ts";
import { type IncidentRecord, mayHideOutages, type PlannedSpan } from "./record.ts";
import type { Span } from "./spans.ts";

/** Where spans of several states overlap, the state that comes first in this list applies. */
const states = ["down", "partly", ...servicePhases, "unknown", "up"] as const;
type State = (typeof states)[number];

/** Kubernetes rounds the time of a Service's creation down to seconds, and the observer sees its start a second later. */
const unrecordedStartMs = recordedFromMs + 2_000;

const plannedByName = new WeakMap<readonly PlannedSpan[], Map<string, PlannedSpan[]>>();

function plannedFor(
  all: readonly PlannedSpan[],
  { service, namespaces, createdAt = 0 }: PastQuery,
): PlannedSpan[] {
  if (service === undefined || namespaces?.includes(namespaceOf(service)) === false) return [];
  const own =
    plannedByName.getOrInsertComputed(all, () => Map.groupBy(all, ({ name }) => name)).get(service) ?? [];
  return own
    .filter(({ endedAt }) => endedAt > createdAt)
    .map((span) => ({ ...span, startedAt: Math.max(span.startedAt, createdAt) }));
}

/** The times at which the state of the queried Services changes, the earliest first. */
const changesOf = cachedBySelection(({ observed, faults, unknownUntil, planned = [] }, outages, query) => {
  const { service, namespaces, since } = query;
  const { starting = [], paused = [] } = Object.groupBy(plannedFor(planned, query), ({ kind }) => kind);
  const isQueried = (name: string): boolean =>
    service === undefined
      ? (namespaces?.includes(name) ?? !name.includes("/"))
      : name === service || name === namespaceOf(service);
  const counted = outages.filter(({ isBeforeFirstAnswer }) => !isBeforeFirstAnswer);
  const spans: Record<State, readonly Span[]> = {
    down: counted.filter(({ isPartial }) => !isPartial),
    partly: counted.filter(({ isPartial }) => isPartial),
    starting,
    paused,
    unknown: [
      ...faults.filter(mayHideOutages),
      ...unknownUntil.filter(([name]) => isQueried(name)).map(([, endedAt]) => ({ startedAt: 0, endedAt })),
    ],
    up: observed,
  };
  const edges = states.flatMap((state) =>
    spans[state]
      // The changes of a single Service are not cached, so the spans before this query's start can be left out.
      .filter(({ endedAt }) => service === undefined || endedAt >= since)
      .flatMap(({ startedAt, endedAt }) => [
        { at: startedAt, state, step: 1 },
        { at: endedAt, state, step: -1 },
      ]),
  );
  const counts = { down: 0, partly: 0, starting: 0, paused: 0, unknown: 0, up: 0 };
  const changes: { at: WallMs; state: State }[] = [{ at: -Infinity, state: "unknown" }];
  for (const { at, state: edge, step } of edges
    .filter(({ at }) => at < Infinity)
    .sort((a, b) => a.at - b.at)) {
    counts[edge] += step;
    const state = states.find((each) => counts[each] > 0) ?? "unknown";
    if (state !== changes.at(-1)?.state) changes.push({ at, state });
  }
  return changes;
});

/**
 * Divides the time from `query.since`, or from the start of the record, until now into periods without gaps, and sums them by
 * state. The time before a Service's creation does not count, and neither does a start that is too short to be recorded.
 */
export function availabilityOf(record: IncidentRecord, query: PastQuery, now: WallMs): Availability {
  const countsFrom = query.createdAt === undefined ? 0 : query.createdAt + unrecordedStartMs;
  const changes = changesOf(record, query);
  const firstAt = Math.min(changes[1]?.at ?? Infinity, ...record.observed.map(({ startedAt }) => startedAt));
  const since = firstAt < now ? Math.max(query.since, firstAt) : query.since;
  const found: Availability = { periods: [], upMs: 0, partlyMs: 0, downMs: 0, unknownMs: 0 };
  const add = (from: WallMs, to: WallMs, kind: State | "absent"): void => {
    if (to <= from) return;
    const isPhase = kind === "absent" || kind === "starting" || kind === "paused";
    const period = isPhase
      ? ({ from, to, state: "unknown", phase: kind } as const)
      : { from, to, state: kind };
    const last = found.periods.at(-1);
    if (last?.phase === kind) last.to = to;
    else found.periods.push(period);
    found[`${period.state}Ms`] += to - from;
  };
  const recent = changes.slice(changes.findLastIndex(({ at }) => at <= since));
  for (const [index, { at, state }] of recent.entries()) {
    const [from, to] = [Math.max(since, at), Math.min(now, recent[index + 1]?.at ?? now)];
    add(from, Math.min(to, countsFrom), state === "up" || state === "unknown" ? "absent" : state);
    add(Math.max(from, countsFrom), to, state);
  }
  return found;
}

/** For each Service with an outage in the last 24 hours: the share of its observed time in which it was up, from 0 to 1. */
export function upSharesOf(
  record: IncidentRecord,
  { allocations }: ClusterState,
  now: WallMs,
): Map<string, number> {
  const since = now - 86_400_000;
  const services = new Set(
    record.outages.flatMap(({ service, endedAt }) => (endedAt > since ? service : [])),
  );
  return new Map(
    services.values().map((service) => {
      const createdAt = allocations.view(service)?.creationTimestampMs;
      const { upMs, partlyMs, downMs } = availabilityOf(record, { service, since, createdAt }, now);
      return [service, downMs + partlyMs === 0 ? 1 : upMs / (upMs + partlyMs + downMs)];
    }),
  );
}
