import { jsonText, pad, printable } from "../../layout.ts";
import { languageOf, translator } from "../../translate.ts";
import { type Finding, severityOf, valuesIn, wordsOf } from "./finding.ts";
import { frame, type Severity } from "./texts.ts";

export interface UpgradeCheck {
  readonly text: string;
  readonly mustAct: boolean;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** A line for each finding, and a second one with what to do. */
export function reportText(
  findings: readonly Finding[],
  namespace: string,
  environment: Environment,
): UpgradeCheck {
  const translate = translator(frame, environment);
  const width = Math.max(
    ...(["ok", "note", "act"] as const).map((severity) => Bun.stringWidth(translate(severity))),
  );
  const lines = findings.flatMap((each) => {
    const severity = severityOf(each);
    const { found, toDo } = wordsOf(each, languageOf(environment));
    const head = `${marks[severity]} ${pad(translate(severity), width)}  ${areaOf(each)}: ${found}`;
    return toDo === undefined ? [head] : [head, `${" ".repeat(width + 4)}→ ${toDo}`];
  });
  const counts = countOf(findings);
  const summary = translate("summary", counts);
  const manifests = findings.flatMap(({ values: { manifest } }) =>
    manifest ? ["", ...String(manifest).trimEnd().split("\n")] : [],
  );
  const text = [translate("head", { namespace }), "", ...lines, "", summary, ...manifests]
    .map(printable)
    .join("\n");
  return { text, mustAct: counts.act > 0 };
}

const marks: Readonly<Record<Severity, string>> = { ok: "✓", note: "·", act: "✗" };

/** For programs: codes and values, with the English sentences beside them. */
export function reportJson(findings: readonly Finding[], namespace: string): string {
  const found = findings.map((each) => ({
    verdict: severityOf(each),
    area: areaOf(each),
    code: each.code,
    values: valuesIn(each.values, "en"),
    ...wordsOf(each, "en"),
  }));
  return jsonText({ namespace, counts: countOf(findings), findings: found });
}

function countOf(findings: readonly Finding[]): Record<Severity, number> {
  const counts = { ok: 0, note: 0, act: 0 };
  for (const each of findings) counts[severityOf(each)]++;
  return counts;
}

function areaOf({ code }: Finding): string {
  return code.slice(0, code.indexOf("."));
}
