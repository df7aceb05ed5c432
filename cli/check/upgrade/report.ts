import { pad, printable } from "../../layout.ts";
import { commandName, type Environment, languageOf, translator } from "../../translate.ts";
import { type Finding, severityOf, valuesIn, wordsOf } from "./finding.ts";
import { type FindingRow, findingTexts, frame } from "./texts.ts";

/** In the order in which they are shown. */
const marks = { act: "✗", note: "·", unknown: "?", ok: "✓" } as const;
type Mark = keyof typeof marks;

export function reportText(
  findings: readonly Finding[],
  namespace: string,
  environment: Environment,
  isVerbose = false,
): { text: string; mustAct: boolean } {
  const head = translator(frame, environment)("head", { namespace });
  const manifests = findings.flatMap(({ values: { manifest } }) =>
    manifest ? ["", ...String(manifest).trimEnd().split("\n")] : [],
  );
  const lines = [
    head,
    "",
    ...findingLines(findings, environment, isVerbose),
    summaryOf(findings, environment, isVerbose),
    ...manifests,
  ];
  return { text: lines.map(printable).join("\n"), mustAct: findings.map(severityOf).includes("act") };
}

/** A paragraph with a line for each finding, and a second one with what to do. */
export function findingLines(
  findings: readonly Finding[],
  environment: Environment,
  isVerbose: boolean,
): string[] {
  const translate = translator(frame, environment);
  const order = Object.keys(marks) as Mark[];
  const shown = shownOf(findings, isVerbose).sort(
    (a, b) => order.indexOf(markOf(a)) - order.indexOf(markOf(b)),
  );
  const width = Math.max(...order.map((mark) => Bun.stringWidth(translate(mark))));
  const lines = shown.flatMap((each) => {
    const mark = markOf(each);
    const { found, toDo } = wordsOf(each, languageOf(environment));
    const head = `${marks[mark]} ${pad(translate(mark), width)} ${areaOf(each)}: ${found}`;
    return toDo === undefined ? [head] : [head, `${" ".repeat(width + 3)}→ ${asTyped(toDo, environment)}`];
  });
  return lines.length > 0 ? [...lines, ""] : [];
}

/** In a checkout the command is `./run`. */
function asTyped(text: string, environment: Environment): string {
  return text.replaceAll(/\bmetallb(?= (check|convert|status|strictarp) )/g, () => commandName(environment));
}

export function summaryOf(
  findings: readonly Finding[],
  environment: Environment,
  isVerbose: boolean,
): string {
  const translate = translator(frame, environment);
  const shown = shownOf(findings, isVerbose);
  const counts = { act: 0, note: 0, unknown: 0, ok: 0 };
  for (const each of shown) counts[markOf(each)]++;
  const count = findings.length - shown.length;
  return translate("summary", counts) + (count > 0 ? ` ${translate("hidden", { count })}` : "");
}

function shownOf(findings: readonly Finding[], isVerbose: boolean): Finding[] {
  return findings.filter(({ code }) => {
    const { severity, shown }: FindingRow = findingTexts[code];
    return isVerbose || (shown ? shown !== "verbose" : severity !== "ok");
  });
}

function markOf({ code }: Finding): Mark {
  const { severity, shown }: FindingRow = findingTexts[code];
  return shown === "unknown" ? shown : severity;
}

/** For programs: codes and values, with the English sentences beside them. */
export function reportData(findings: readonly Finding[], namespace: string, more: object = {}): object {
  const found = findings.map((each) => ({
    verdict: severityOf(each),
    area: areaOf(each),
    code: each.code,
    values: valuesIn(each.values, "en"),
    ...wordsOf(each, "en"),
  }));
  const counts = { ok: 0, note: 0, act: 0 };
  for (const { verdict } of found) counts[verdict]++;
  return { namespace, counts, findings: found, ...more };
}

function areaOf({ code }: Finding): string {
  return code.slice(0, code.indexOf("."));
}
