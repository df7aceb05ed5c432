import type { LabelSelector, Pool } from "./types.ts";

type Labels = Readonly<Record<string, string>>;

/** metav1.LabelSelector: every label and every expression must hold; an empty selector matches everything. */
export function matchesSelector(selector: LabelSelector, labels: Labels): boolean {
  for (const [key, value] of Object.entries(selector.matchLabels)) {
    if (labelOf(labels, key) !== value) return false;
  }
  return selector.matchExpressions.every((expression) => matchesExpression(expression, labels));
}

function matchesExpression(
  { key, operator, values }: LabelSelector["matchExpressions"][number],
  labels: Labels,
): boolean {
  const label = labelOf(labels, key);
  switch (operator) {
    case "In":
      return label !== undefined && values.includes(label);
    case "NotIn":
      return label === undefined || !values.includes(label);
    case "Exists":
      return label !== undefined;
    case "DoesNotExist":
      return label === undefined;
  }
}

/** Any of the selectors; an empty list selects everything. */
export function matchesAnySelector(selectors: readonly LabelSelector[], labels: Labels): boolean {
  return selectors.length === 0 || selectors.some((selector) => matchesSelector(selector, labels));
}

/** Labels come from outside, so a key such as "constructor" must not find Object.prototype. */
function labelOf(labels: Labels, key: string): string | undefined {
  return Object.hasOwn(labels, key) ? labels[key] : undefined;
}

/** Whether `serviceAllocation` admits the namespace. Without labels, as for an unknown namespace, no selector matches. */
export function servesNamespace(
  { serviceAllocation }: Pool,
  name: string,
  labels: Readonly<Record<string, string>> | undefined,
): boolean {
  const { namespaces = [], namespaceSelectors = [] } = serviceAllocation ?? {};
  return (
    (namespaces.length === 0 && namespaceSelectors.length === 0) ||
    namespaces.includes(name) ||
    (labels !== undefined && namespaceSelectors.some((selector) => matchesSelector(selector, labels)))
  );
}
