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
import type { Past } from "./read_past.ts";

/** The latest last, where a terminal shows it. */
export function incidentsText({ incidents, availability }: Past, now: WallMs, words: Words): string {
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
