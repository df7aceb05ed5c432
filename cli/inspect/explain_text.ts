import { isFinding } from "#core/config/mod.ts";
import { problemLink } from "#core/problem/mod.ts";
import type { ServiceExplanation } from "#core/report/mod.ts";
import { egressText, remedyAfter, type Words } from "#server/mod.ts";
import { printable, table } from "../layout.ts";
import { forecastLines } from "./forecast_lines.ts";
import type { Translate } from "./texts.ts";

const marks = { chosen: "✓", skipped: "–", blocked: "✗", noted: "·", passed: "✓", failed: "✗" } as const;

/** The result in a sentence, then every step with its reason, in order. */
export function explainText(
  { summary, problem, trace, tries = [], egress, forecast }: ServiceExplanation,
  { notes, isFresh }: { notes: readonly string[]; isFresh?: boolean },
  words: Words,
  translate: Translate,
): string {
  const steps = trace.map(({ stage, subject, verdict, why }) => [
    `  ${verdict === "noted" && isFinding(why) ? "!" : marks[verdict]} ${translate(`stage.${stage}`)}`,
    subject,
    words.reason(why),
  ]);
  const details = steps.length > 0 ? ["", translate("looked"), table(steps)] : [];
  const tried = tries.map(({ verdict, why }) => printable(`  ${marks[verdict]} ${words.reason(why)}`));
  const check = tried.length > 0 ? ["", translate(isFresh ? "triedNow" : "tried"), ...tried] : [];
  const remedy = remedyAfter(summary, problem, words);
  const advice = remedy ? [printable(`${words.t("problems.remedy")}: ${remedy}`)] : [];
  const link = problem ? [problemLink(problem.code, words.language)] : [];
  const costs = forecastLines(forecast, words);
  return [
    printable(summary),
    ...advice,
    ...link,
    ...notes,
    ...details,
    ...check,
    ...egressLines(egress, words),
    ...(costs.length > 0 ? ["", ...costs] : []),
  ].join("\n");
}

const egressMarks = { answered: "✓", unproven: "–", unreported: "–", failed: "✗" } as const;

function egressLines(egress: ServiceExplanation["egress"], words: Words): string[] {
  if (!egress) return [];
  const rows = egress.nodes.map((row) => [
    `  ${egressMarks[row.result]} ${words.t(`egress.${row.result}`)}`,
    row.node,
    row.address,
    egressText(row, words),
  ]);
  const none = egress.why ? `  ✗ ${words.reason(egress.why)}` : `  ${words.t("egress.noPods")}`;
  return ["", `${words.t("egress.title")}:`, rows.length > 0 ? table(rows) : printable(none)];
}
