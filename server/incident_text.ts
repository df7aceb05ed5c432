/** The words of an incident, for the console and for `metallb incidents`. */

import { servicePhases } from "#core/cluster/mod.ts";
import { isForecastCode, lengthOf } from "#core/incidents/mod.ts";
import { isProblemCode } from "#core/problem/mod.ts";
import type { Availability, Incident, OutageRow } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { forecastRemedy } from "./forecast_text.ts";
import type { Words } from "./i18n/mod.ts";

const namedMax = 3;
/** Up to here a length is given in seconds. */
const secondsMax = 180;

type Times = Pick<OutageRow, "startedAt" | "endedAt" | "isOpen">;

export function lengthText(times: Times, now: WallMs, words: Words): string {
  const length = roundedLength(lengthOf(times, now), words);
  if (times.endedAt === undefined) return words.t("incident.soFar", { length });
  return times.isOpen ? words.t("incident.atLeast", { length }) : length;
}

export function roundedLength(ms: number, words: Words): string {
  const count = Math.max(1, Math.round(ms / 1_000));
  return count <= secondsMax ? words.t("incident.seconds", { count }) : words.duration(ms);
}

/** The cause first, and then what followed. */
export function incidentSentences(
  { fault, outages, isUnobserved, drainedNode, isMaintenance }: Incident,
  now: WallMs,
  words: Words,
): string[] {
  const { t } = words;
  const { down = [], partly = [] } = Object.groupBy(outages, ({ isPartial }) =>
    isPartial ? "partly" : "down",
  );
  const { moved = 0, movedMs } = fault ?? {};
  return [
    drainedNode && t(isMaintenance ? "incident.maintained" : "incident.drained", { node: drainedNode }),
    fault &&
      t(`incident.fault.${fault.kind}`, {
        nodes: firstNames(fault.nodes, words),
        length: lengthText(fault, now, words),
      }),
    moved > 0 &&
      (movedMs
        ? t("incident.movedIn", { count: moved, length: words.elapsed(movedMs) })
        : t("incident.moved", { count: moved })),
    outageSentence("down", down, now, words),
    outageSentence("partly", partly, now, words),
    isUnobserved && t("incident.unobserved"),
  ].flatMap((sentence) => sentence || []);
}

export function incidentCauseText(incident: Incident, now: WallMs, words: Words): string {
  const [first] = incident.outages;
  const ofNode = incidentSentences(
    { ...incident, outages: [], isUnobserved: false, isMaintenance: false },
    now,
    words,
  ).join(" ");
  return ofNode || (first ? whyText(first, words) : "");
}

function outageSentence(
  grade: "down" | "partly",
  outages: readonly OutageRow[],
  now: WallMs,
  words: Words,
): string | undefined {
  if (outages.length === 0) return undefined;
  const { t } = words;
  const services = [...new Set(outages.map(({ service }) => service))];
  const count = services.length;
  const longest = outages.reduce((a, b) => (lengthOf(b, now) > lengthOf(a, now) ? b : a));
  const areAlike = outages.every((each) => lengthOf(longest, now) - lengthOf(each, now) < 2_000);
  const length = lengthText(longest, now, words);
  const sentence = t(`incident.${grade}`, {
    count,
    services: firstNames(services, words),
    length: areAlike || longest.isOpen ? length : t("incident.upTo", { length }),
    why: whyText(longest, words, count),
  });
  return outages.length > count ? `${sentence} ${t("incident.times", { count: outages.length })}` : sentence;
}

/** `count`: the Services that the sentence is about. */
export function whyText(outage: OutageRow, words: Words, count = 1): string {
  return (outage.later ?? []).reduce(
    (first, next) =>
      words.t("incident.then", {
        first,
        length: roundedLength(next.at - outage.startedAt, words),
        next: causeText(next, words, count),
      }),
    causeText(outage, words, count),
  );
}

function causeText({ code, why }: Pick<OutageRow, "code" | "why">, words: Words, count: number): string {
  if (code === "pods.all-on-dead-node") return words.t("incident.onlyPods", { count });
  if (code === "all-off") return words.t("incident.noNode");
  if (code === "pods.on-dead-node") return words.t("incident.somePods");
  return why ? words.cause(why) : code;
}

export function firstNames(names: readonly string[], { t }: Words): string {
  const first = names.slice(0, namedMax).join(", ");
  return names.length > namedMax
    ? `${first} ${t("attention.more", { count: names.length - namedMax })}`
    : first;
}

/** What would have prevented it: one text for each kind of cause. */
export function preventions({ fault, outages, preventable = [] }: Incident, words: Words): string[] {
  const { t } = words;
  const causes = outages.flatMap((outage) => [outage, ...(outage.later ?? [])]);
  const ofOutages = [...new Map(causes.map((cause) => [cause.code, cause])).values()].map(({ code, why }) => {
    if (isForecastCode(code)) return undefined;
    if (code === "delivery.unanswered" || code === "delivery.refused") return t("incident.prevent.probe");
    return why && isProblemCode(code) && words.remedy({ code, why });
  });
  const ofForecast = preventable.map((cause) => forecastRemedy(cause, words));
  return [
    ...new Set(
      [...ofForecast, ...ofOutages, fault?.kind === "split" && t("incident.prevent.split")].flatMap(
        (text) => text || [],
      ),
    ),
  ];
}

/** Of the observed time. It is rounded down, so that any outage shows. */
export function upShare({ upMs, partlyMs, downMs }: Availability): string {
  const observedMs = upMs + partlyMs + downMs;
  return observedMs === 0 ? "–" : `${Math.floor((10_000 * upMs) / observedMs) / 100}%`;
}

/** It is shorter than what was asked for if the installation is younger. */
export function periodText({ periods }: Availability, words: Words): string {
  const { t } = words;
  const ms = 1_000 * Math.round(((periods.at(-1)?.to ?? 0) - (periods[0]?.from ?? 0)) / 1_000);
  const count = ms / 86_400_000;
  if (!Number.isInteger(count) || count === 0)
    return t("history.last", { duration: roundedLength(ms, words) });
  return count === 1 ? t("past.day") : t("past.days", { count });
}

/** Such as "down for 85 s, not observed for 2 h". */
export function availabilityText(availability: Availability, words: Words): string {
  const parts = (["down", "partly", ...servicePhases, "unknown"] as const).flatMap((state) => {
    const ms = availability.periods.reduce(
      (sum, each) => sum + ((each.phase ?? each.state) === state ? each.to - each.from : 0),
      0,
    );
    return ms > 0 ? words.t(`past.${state}`, { duration: roundedLength(ms, words) }) : [];
  });
  const isCalm = availability.upMs > 0 && availability.downMs + availability.partlyMs === 0;
  return [...(isCalm ? [words.t("past.calm")] : []), ...parts].join(", ") || "–";
}
