import type { EditedField } from "./edit.ts";

/** One field of a change as texts. Of a list, only the items that went and came, unless just their order changed. */
export function fieldLines({ path, before, after }: EditedField): {
  name: string;
  removed: string[];
  added: string[];
} {
  const name = (path[1] === "annotations" ? path.slice(2) : path).join(".");
  const [from, to] = [textsOf(before), textsOf(after)];
  const [removed, added] = [from.filter((one) => !to.includes(one)), to.filter((one) => !from.includes(one))];
  return removed.length + added.length > 0 ? { name, removed, added } : { name, removed: from, added: to };
}

function textsOf(value: unknown): string[] {
  if (value === undefined) return [];
  const items: unknown[] = Array.isArray(value) && value.length > 0 ? value : [value];
  return items.map((item) => (typeof item === "string" && item !== "" ? item : JSON.stringify(item)));
}
