/** The words of the forecast, for the console and the commands. */

import type { FailureCost, Forecast, ForecastCause, NodeForecast } from "#core/report/mod.ts";
import { forecastLengths } from "#core/report/shapes/mod.ts";
import { exclusionRemedyKey } from "./i18n/exclusion_remedies.ts";
import type { Words } from "./i18n/mod.ts";

const rowsShownMax = 10;
const namedMax = 3;
/** The remedies for these causes recommend a setting, which would not help in safe mode. */
const causesInSettings: readonly ForecastCause[] = ["takeover-waits", "dead-pods", "dead-backends"];

interface Line {
  readonly text: string;
  readonly cost?: FailureCost;
}

/** Nodes whose failures cost the same. */
interface Row {
  /** The nodes that the row names. */
  readonly nodes: readonly string[];
  /** The words for the nodes that it does not name, such as "any node". */
  readonly others?: string;
  readonly lines: readonly Line[];
}

export interface ForecastText {
  /** The rows to show. If there are too many, only the most harmful node failures are kept. */
  readonly rows: readonly Row[];
  /** The number of nodes in the rows that are left out. */
  readonly hidden: number;
  readonly remedies: readonly { text: string; commands: readonly string[] }[];
}

/** Says once what holds for every node, and then lists the exceptions. */
export function forecastText(
  { nodes, unaffectedCount = 0, isSafeMode }: Forecast,
  words: Words,
  { areSettingsKnown = true } = {},
): ForecastText {
  const { t } = words;
  const all = nodes.map((node) => ({ ...node, lines: linesOf(node, words) }));
  const coversAll = all.length > 1 && unaffectedCount === 0;
  const isCommon = ({ text }: Line): boolean =>
    coversAll && all.every(({ lines }) => lines.some((line) => line.text === text));
  const common = all[0]?.lines.filter(isCommon) ?? [];
  const groups = groupsOf(all, new Set(common.map(({ text }) => text)));
  const [largest] = groups.toSorted((a, b) => b.nodes.length - a.nodes.length);
  const usual = coversAll && common.length === 0 && largest && largest.nodes.length > 1 ? largest : undefined;
  const exceptions = groups.filter((group) => group !== usual);
  if (exceptions.length > rowsShownMax) exceptions.sort((a, b) => b.rank - a.rank);
  const hidden = exceptions.splice(rowsShownMax).flatMap((group) => group.nodes).length;
  const rows: Row[] = [
    ...(common.length > 0 ? [{ nodes: [], others: t("forecast.anyNode"), lines: common }] : []),
    ...exceptions.map(({ nodes: names, lines }) => ({
      nodes: names.slice(0, namedMax),
      others: names.length > namedMax ? t("attention.more", { count: names.length - namedMax }) : undefined,
      lines,
    })),
    ...(usual
      ? [
          {
            nodes: [],
            others: t(hidden > 0 ? "forecast.manyNodes" : "forecast.anyOtherNode", {
              count: usual.nodes.length,
            }),
            lines: usual.lines,
          },
        ]
      : []),
  ];
  const shown = new Set(rows.flatMap(({ lines }) => lines.map(({ text }) => text)));
  const costs = all.flatMap(({ lines }) =>
    lines.flatMap(({ text, cost }) => (cost && shown.has(text) ? cost : [])),
  );
  const mayRecommendSettings = areSettingsKnown && !isSafeMode;
  const remediable = costs.filter(({ cause }) => mayRecommendSettings || !causesInSettings.includes(cause));
  return { rows, hidden, remedies: remediesOf(remediable, words) };
}

function linesOf({ costs }: NodeForecast, words: Words): Line[] {
  if (costs.length === 0) return [{ text: words.t("forecast.nothing") }];
  return costs.map((cost) => {
    const text = costText(cost, words);
    return { cost, text: cost.isAccepted ? words.t("forecast.accepted", { text }) : text };
  });
}

interface Group {
  readonly nodes: string[];
  readonly lines: readonly Line[];
  /** A longer outage has a higher rank. */
  readonly rank: number;
}

/** Groups the nodes by the lines that they have besides the common ones. */
function groupsOf(all: readonly (NodeForecast & { lines: Line[] })[], common: ReadonlySet<string>): Group[] {
  const groups = new Map<string, Group>();
  for (const { node, length, lines: own } of all) {
    const lines = own.filter(({ text }) => !common.has(text));
    if (lines.length === 0) continue;
    const key = lines.map(({ text }) => text).join("\n");
    groups.getOrInsert(key, { nodes: [], lines, rank: forecastLengths.indexOf(length) }).nodes.push(node);
  }
  return [...groups.values()];
}

function remediesOf(costs: readonly FailureCost[], words: Words): ForecastText["remedies"] {
  const commandsByText = new Map<string, Set<string>>();
  for (const cost of costs.filter(({ isAccepted, isRemedyInUse }) => !isAccepted && !isRemedyInUse))
    for (const text of remedyTexts(cost, words))
      commandsByText.set(text, new Set([...(commandsByText.get(text) ?? []), ...(cost.commands ?? [])]));
  return Array.from(commandsByText, ([text, commands]) => ({ text, commands: [...commands] }));
}

function remedyTexts({ cause, storage, avoidsDeadPods, excluded = [] }: FailureCost, words: Words): string[] {
  if (storage === "persistent") return [words.t("forecast.remedy.storage")];
  if (avoidsDeadPods) return [words.t("forecast.remedy.frozen")];
  if (excluded.length === 0) return [forecastRemedy(cause, words) ?? []].flat();
  return excluded.map(({ code, nodes }) =>
    words.t(exclusionRemedyKey(code) ?? "forecast.excluded.other", { nodes }),
  );
}

function costText(
  { cause, seconds, count, services: names, isDns, isPartial, storage, avoidsDeadPods }: FailureCost,
  { t }: Words,
): string {
  const more = count > names.length ? ` ${t("attention.more", { count: count - names.length })}` : "";
  const services = isDns ? t("forecast.dns") : names.join(", ") + more;
  if (seconds === 1) return t(count === 1 ? "forecast.secondOfOne" : "forecast.second", { count, services });
  if (storage === "persistent") return t("forecast.withStorage", { count, services });
  let length = t("forecast.untilBack");
  if (seconds !== undefined)
    length =
      seconds <= 120
        ? t("forecast.seconds", { count: seconds })
        : t(storage === "unknown" ? "forecast.minutesAtLeast" : "forecast.minutes", {
            count: Math.round(seconds / 60),
          });
  if (avoidsDeadPods)
    return t(cause === "one-of-two" ? "forecast.frozenOfTwo" : "forecast.frozen", { length });
  const partly = cause === "dead-backends" ? "forecast.mayLose" : "forecast.partly";
  const effect = t(isPartial ? partly : "forecast.down", { count, services, length });
  if (cause === "failover") return effect;
  const why = t(`forecast.cause.${cause}`, { count, length });
  return count === 0 ? why : t("forecast.because", { effect, cause: why });
}

export function forecastRemedy(cause: ForecastCause, { t }: Words): string | undefined {
  if (cause === "failover" || cause === "api-server") return undefined;
  if (cause === "dead-backends") return t("forecast.remedy.dead-pods");
  return t(`forecast.remedy.${cause === "one-of-two" ? "only-api-server" : cause}`);
}
