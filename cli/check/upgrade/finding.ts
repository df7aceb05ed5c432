import { fillTemplate, type Reason } from "#core/reason/mod.ts";
import { words } from "#server/mod.ts";
import { type FindingCode, findingTexts, type Severity } from "./texts.ts";

/** One result of the check, and the values in its sentence; a reason is written in the reader's language. */
export interface Finding {
  readonly code: FindingCode;
  readonly values: Readonly<Record<string, string | number | Reason>>;
}

export function finding(code: FindingCode, values: Finding["values"] = {}): Finding {
  return { code, values };
}

export function severityOf({ code }: Finding): Severity {
  return findingTexts[code].severity;
}

/** The finding and the next step, as sentences. */
export function wordsOf({ code, values }: Finding, language: "en" | "ko"): { found: string; toDo?: string } {
  const [found, toDo]: readonly [string, string?] = findingTexts[code][language];
  const texts = valuesIn(values, language);
  return {
    found: fillTemplate(found, texts),
    ...(toDo !== undefined && { toDo: fillTemplate(toDo, texts) }),
  };
}

export function valuesIn(values: Finding["values"], language: "en" | "ko"): Record<string, string | number> {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [
      name,
      typeof value === "object" ? words(language).reason(value) : value,
    ]),
  );
}

const namedMax = 8;

/** A list in a sentence, truncated if it is long. */
export function named(names: readonly string[]): string {
  const first = names.slice(0, namedMax).join(", ");
  return names.length > namedMax ? `${first}, … (${names.length})` : first;
}
