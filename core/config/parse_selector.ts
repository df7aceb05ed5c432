import { reason } from "#core/reason/mod.ts";
import { isLabelValue, isQualifiedName } from "#core/schema/mod.ts";
import { FieldReader, quote, type Rule } from "./field_reader.ts";
import { matchesAnySelector } from "./selector.ts";
import type { LabelSelector, NodeLabels, Resource } from "./types.ts";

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
    if (!isQualifiedName(key)) reader.reject(`matchLabels.${key}`, "rule.selector-key", { key: quote(key) });
    if (!isLabelValue(value))
      reader.reject(`matchLabels.${key}`, "rule.selector-value", { value: quote(value) });
  }
  const matchExpressions = reader.objects("matchExpressions").flatMap(parseExpression);
  const texts = matchExpressions.map((expression) => JSON.stringify(expression));
  checkUnique(reader, "matchExpressions", texts, "rule.selector-duplicate-2");
  return { matchLabels, matchExpressions };
}

function checkUnique(reader: FieldReader, name: string, texts: readonly string[], rule: Rule): void {
  const seen = new Map<string, number>();
  for (const [index, text] of texts.entries()) {
    const first = seen.getOrInsert(text, index);
    if (first !== index) reader.reject(`${name}[${index}]`, rule, { path: reader.at(name), first });
  }
}

function parseExpression(reader: FieldReader): Expression[] {
  const key = reader.text("key");
  if (!isQualifiedName(key)) reader.reject("key", "rule.selector-key", { key: quote(key) });
  const operator = reader.text("operator");
  const values = reader.uniqueTexts("values");
  for (const [index, value] of values.entries())
    if (!isLabelValue(value))
      reader.reject(`values[${index}]`, "rule.selector-value", { value: quote(value) });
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

function canonical({ matchLabels, matchExpressions }: LabelSelector): string {
  return JSON.stringify([Object.entries(matchLabels).sort(), matchExpressions]);
}

/**
 * Whether an object with `nodeSelectors`, accepted or not, concerns a node. Unreadable selectors concern every node, so
 * that their fault is reported.
 */
export function selectsNode({ spec }: Resource, labels: NodeLabels["labels"]): boolean {
  let isReadable = true;
  const reader = new FieldReader(spec, "spec", () => {
    isReadable = false;
  });
  const selectors = parseSelectors(reader, "nodeSelectors");
  return !isReadable || matchesAnySelector(selectors, labels);
}
