import { type ClusterState, servicePhases } from "#core/cluster/mod.ts";
import { namespaceOf } from "#core/delivery/mod.ts";
import type { Availability, PastQuery } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { cachedBySelection } from "./incidents.ts";
import { type IncidentRecord, isBlinding, type PlannedSpan } from "./record.ts";
import type { Span } from "./spans.ts";

/** Where spans overlap, the first of these counts. */
const states = ["down", "partly", ...servicePhases, "unknown", "up"] as const;
type State = (typeof states)[number];

const plannedByName = new WeakMap<readonly PlannedSpan[], Map<string, PlannedSpan[]>>();

function plannedFor(all: readonly PlannedSpan[], { service, namespaces }: PastQuery): PlannedSpan[] {
  if (service === undefined || namespaces?.includes(namespaceOf(service)) === false) return [];
  return (
    plannedByName.getOrInsertComputed(all, () => Map.groupBy(all, ({ name }) => name)).get(service) ?? []
  );
}

/** Each time at which the state changes, the earliest first. */
const changesOf = cachedBySelection(({ observed, faults, unknownUntil, planned = [] }, outages, query) => {
  const { service, namespaces, since } = query;
  const { starting = [], paused = [] } = Object.groupBy(plannedFor(planned, query), ({ kind }) => kind);
  const isMeant = (name: string): boolean =>
    service === undefined
      ? (namespaces?.includes(name) ?? !name.includes("/"))
      : name === service || name === namespaceOf(service);
  const spans: Record<State, readonly Span[]> = {
    down: outages.filter(({ isPartial }) => !isPartial),
    partly: outages.filter(({ isPartial }) => isPartial),
    starting,
    paused,
    unknown: [
      ...faults.filter(isBlinding),
      ...unknownUntil.filter(([name]) => isMeant(name)).map(([, endedAt]) => ({ startedAt: 0, endedAt })),
    ],
    up: observed,
  };
  const edges = states.flatMap((state) =>
    spans[state]
      // One Service's changes are not cached, so they need not serve a longer time.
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

/** The periods from `query.since` or the record's start to now, without gaps. Before `createdAt` the Service is never up. */
export function availabilityOf(
  record: IncidentRecord,
  query: PastQuery,
  now: WallMs,
  createdAt: WallMs = 0,
): Availability {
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
    // One that was deleted and created again keeps its earlier outages.
    add(from, Math.min(to, createdAt), state === "down" || state === "partly" ? state : "absent");
    add(Math.max(from, createdAt), to, state);
  }
  return found;
}

/** In the last day, of the Services that had an outage. */
export function upSharesOf(record: IncidentRecord, { book }: ClusterState, now: WallMs): Map<string, number> {
  const since = now - 86_400_000;
  const services = new Set(
    record.outages.flatMap(({ service, endedAt }) => (endedAt > since ? service : [])),
  );
  return new Map(
    services.values().map((service) => {
      const { upMs, partlyMs, downMs } = availabilityOf(
        record,
        { service, since },
        now,
        book.view(service)?.creationTimestampMs,
      );
      return [service, upMs / (upMs + partlyMs + downMs || 1)];
    }),
  );
}
