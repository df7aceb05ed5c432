import type { ClusterReading } from "#controller/mod.ts";
import type { Forecast } from "#core/report/mod.ts";
import { forecastRemedy, forecastText, type Words } from "#server/mod.ts";
import { printable, table } from "../layout.ts";

/** Each is several lines long, and `explain` has that of any Service. */
const commandsMax = 3;

/**
 * Only a speaker's own report shows whether the settings that these remedies recommend are already in effect. In safe mode, the
 * settings would not help.
 */
const causesInSettings = ["takeover-waits", "dead-pods"] as const;

export function forecastLines(
  forecast: Forecast | undefined,
  { unreported }: Pick<ClusterReading, "unreported">,
  words: Words,
): string[] {
  const { t } = words;
  if (!forecast?.nodes.some(({ costs }) => costs.length > 0)) return [];
  if (forecast.isSingleNode) return [`${t("forecast.title")}: ${t("forecast.single")}`];
  const { rows, hidden, remedies } = forecastText(forecast, words);
  const unfounded =
    unreported.length > 0 || forecast.isSafeMode
      ? causesInSettings.map((cause) => forecastRemedy(cause, words))
      : [];
  return [
    t("forecast.title"),
    ...(unreported.length > 0 ? [`  ${t("forecast.withoutReports")}`] : []),
    table(
      rows.flatMap(({ nodes, others, lines }) => {
        const label = [nodes.join(", "), others].filter(Boolean).join(" ");
        return lines.map(({ text }, index) => ["", index === 0 ? label : "", text]);
      }),
    ),
    ...(hidden > 0 ? [`  ${t("attention.more", { count: hidden })}`] : []),
    ...remedies
      .filter(({ text }) => !unfounded.includes(text))
      .flatMap(({ text, commands }) => [
        `  ${t("problems.remedy")}: ${text}`,
        ...commands.slice(0, commandsMax).map((each) => `    ${each}`),
      ])
      .map(printable),
    `  ${t("forecast.unknown")}`,
  ];
}
