import type { Availability, Incident } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import {
  availabilityText,
  incidentSummary,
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
  const entries = incidents.toReversed().flatMap((incident) => {
    const { headlines, details } = incidentSummary(incident, now, words);
    const advice = preventions(incident, words).map((text) => `${t("incident.prevention")}: ${text}`);
    return [
      utcText(incident.startedAt),
      ...headlines.map((headline) => `  ${headline}`),
      ...[...details, ...advice].map((line) => `      ${line}`),
      "",
    ];
  });
  return [...entries, `${periodText(availability, words)}: ${availabilityText(availability, words)}`]
    .map(printable)
    .join("\n");
}
