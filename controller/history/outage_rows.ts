import { roundRobin } from "#core/delivery/mod.ts";
import type { Outage } from "#core/incidents/mod.ts";
import type { HistorySubject } from "#core/report/mod.ts";
import type { Recorded } from "./store.ts";

/** Outages may fill a fifth of a history that is kept in memory. */
const rowsMax = 1_000;

/**
 * Converts outages to history entries, with one entry for the Services that were down together. Its key changes with its content.
 */
export function outageRows(outages: readonly Outage[]): Recorded[] {
  const groups = Map.groupBy(
    // The history has a failover as a move.
    outages.filter(({ isFailover }) => !isFailover).sort((a, b) => b.startedAt - a.startedAt),
    ({ startedAt, endedAt, isPartial, why }) =>
      JSON.stringify([Math.round(startedAt / 1_000), Math.round(endedAt / 1_000), isPartial, why]),
  );
  return roundRobin(groups, ([, [first]]) => first?.service ?? "")
    .slice(0, rowsMax)
    .map(([key, same]) => {
      const { startedAt, endedAt, isPartial, why } = same[0] as Outage;
      const named = (
        is: HistorySubject["is"],
        namesOf: (outage: Outage) => string | string[] | undefined,
      ): HistorySubject[] =>
        Array.from(new Set(same.flatMap((outage) => namesOf(outage) ?? [])), (name) => ({ is, name }));
      return {
        key: `outage ${same.length} ${key}`,
        kind: isPartial ? "partly-down" : "down",
        at: startedAt,
        startedAt,
        tookMs: endedAt < Infinity ? endedAt - startedAt : undefined,
        count: same.length,
        why,
        subjects: [...named("service", ({ service }) => service), ...named("node", ({ node }) => node)],
        causes: [...new Set(same.flatMap(({ causes = [] }) => causes))],
      };
    });
}
