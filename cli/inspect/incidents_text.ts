import type { Availability, Incident } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import {
  availabilityText,
  incidentSentences,
  periodText,
  preventions,
  utcText,
  type Words,
} from "#server/mod.ts";
import { printable } from "../layout.ts";

/** The latest last, where a terminal shows it. */
export function incidentsText(
  { incidents, availability }: { incidents: readonly Incident[]; availability: Availability },
  now: WallMs,
  words: Words,
): string {
  const { t } = words;
  const entries = incidents
    .toReversed()
    .flatMap((incident) => [
      utcText(incident.startedAt),
      ...incidentSentences(incident, now, words).map((sentence) => `  ${sentence}`),
      ...preventions(incident, words).map((text) => `  ${t("incident.prevention")}: ${text}`),
      "",
    ]);
  return [...entries, `${periodText(availability, words)}: ${availabilityText(availability, words)}`]
    .map(printable)
    .join("\n");
}
