/** Any JSON value as text. `String()` hides an object's content, and throws if it has a field "toString". */
export function valueText(value: unknown): string {
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}
