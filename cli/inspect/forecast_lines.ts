import type { ClusterReading } from "#controller/mod.ts";
import type { Forecast } from "#core/report/mod.ts";
import { forecastText, type Words } from "#server/mod.ts";
import { printable, table } from "../layout.ts";

/** Each is several lines long, and `explain` has that of any Service. */
const commandsMax = 3;

export function forecastLines(
  forecast: Forecast | undefined,
  { unreported }: Pick<ClusterReading, "unreported">,
  words: Words,
): string[] {
  const { t } = words;
  if (!forecast?.nodes.some(({ costs }) => costs.length > 0)) return [];
  if (forecast.isSingleNode) return [`${t("forecast.title")}: ${t("forecast.single")}`];
  // Only a speaker's own report shows whether a setting is already in effect.
  const { rows, hidden, remedies } = forecastText(forecast, words, {
    areSettingsKnown: unreported.length === 0,
  });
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
      .flatMap(({ text, commands }) => [
        `  ${t("problems.remedy")}: ${text}`,
        ...commands.slice(0, commandsMax).map((each) => `    ${each}`),
      ])
      .map(printable),
    `  ${t("forecast.unknown")}`,
  ];
}
