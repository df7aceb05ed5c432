import { type ReasonCode, reason } from "#core/reason/mod.ts";
import { isLabelValue, isQualifiedName } from "#core/schema/mod.ts";
import { type FieldReader, quote } from "./field_reader.ts";
import type { LabelSelector } from "./types.ts";

type Expression = LabelSelector["matchExpressions"][number];

const operators: Readonly<Record<string, "some values" | "no values">> = {
  In: "some values",
  NotIn: "some values",
  Exists: "no values",
  DoesNotExist: "no values",
};

/** A list of selectors. As in MetalLB, two equal ones are reported. */
export function parseSelectors(reader: FieldReader, name: string): LabelSelector[] {
  const readers = reader.objects(name);
  const selectors = readers.map(parseSelector);
  checkUnique(reader, name, selectors.map(canonical), "rule.selector-duplicate");
  return selectors;
}

export function parseSelector(reader: FieldReader): LabelSelector {
  const matchLabels = reader.textMap("matchLabels");
  for (const [key, value] of Object.entries(matchLabels)) {
    checkKey(reader, `${reader.at("matchLabels")}.${key}`, key);
    checkValue(reader, `${reader.at("matchLabels")}.${key}`, value);
  }
  const matchExpressions = reader.objects("matchExpressions").flatMap(parseExpression);
  const texts = matchExpressions.map((expression) => JSON.stringify(expression));
  checkUnique(reader, "matchExpressions", texts, "rule.selector-duplicate-2");
  return { matchLabels, matchExpressions };
}

function checkUnique(reader: FieldReader, name: string, texts: readonly string[], code: ReasonCode): void {
  const path = reader.at(name);
  const seen = new Map<string, number>();
  for (const [index, text] of texts.entries()) {
    const first = seen.getOrInsert(text, index);
    if (first !== index)
      reader.report(`${path}[${index}]`, "selector.duplicate", reason(code, { path, first }));
  }
}

function parseExpression(reader: FieldReader): Expression[] {
  const key = reader.text("key");
  checkKey(reader, reader.at("key"), key);
  const operator = reader.text("operator");
  const values = reader.uniqueTexts("values");
  for (const [index, value] of values.entries())
    checkValue(reader, `${reader.at("values")}[${index}]`, value);
  const needs = Object.hasOwn(operators, operator) ? operators[operator] : undefined;
  if (needs === undefined) {
    reader.reject("operator", "rule.selector-operator", {
      operator,
      operators: Object.keys(operators).join(", "),
    });
    return [];
  }
  if ((needs === "some values") !== values.length > 0) {
    const sentence = reason(needs === "no values" ? "rule.selector-no-values" : "rule.selector-values", {
      operator,
      count: values.length,
    });
    reader.report(reader.at("values"), "selector.values", sentence);
  }
  return [{ key, operator: operator as Expression["operator"], values: values.toSorted() }];
}

function checkKey(reader: FieldReader, path: string, key: string): void {
  if (isQualifiedName(key)) return;
  const sentence = reason("rule.selector-key", { key: quote(key) });
  reader.report(path, "selector.key", sentence);
}

function checkValue(reader: FieldReader, path: string, value: string): void {
  if (isLabelValue(value)) return;
  const sentence = reason("rule.selector-value", { value: quote(value) });
  reader.report(path, "selector.value", sentence);
}

function canonical({ matchLabels, matchExpressions }: LabelSelector): string {
  return JSON.stringify([Object.entries(matchLabels).sort(), matchExpressions]);
}
