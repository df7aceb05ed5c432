/** Rule 9: replaying the history gives the nodes that announce the layer 2 Services now. */
import type { HistoryRow } from "#core/report/mod.ts";
import { untilNone } from "./round.ts";
import type { Site } from "./site.ts";

/** The leader has stored every move after this time, including one that no speaker has reported. */
const storedWithinMs = 30_000;

/** Takes the entries, the oldest first. */
export function replayed(rows: readonly HistoryRow[]): Record<string, string | undefined> {
  const entries = rows
    .filter(({ protocol, kind }) => protocol === "layer2" && kind !== "conflict")
    .flatMap(({ subjects, to }) =>
      subjects.filter(({ is }) => is === "service").map(({ name }) => [name.split("/")[1], to?.join()]),
    );
  return Object.fromEntries(entries);
}

export function historyAgrees(site: Site): Promise<string[]> {
  return untilNone(storedWithinMs, async () => {
    const told = await site.toldAnnouncers();
    return Object.entries(await site.announcers())
      .filter(([service, node]) => told[service] !== node)
      .map(
        ([service, node]) =>
          `rule 9: ${service} is on ${node}, and the history ends with ${told[service] ?? "no node"}`,
      );
  });
}
