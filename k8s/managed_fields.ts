/**
 * Nobody reads `managedFields`, and they are the larger half of most objects. If the cut ends inside a string, an odd
 * number of quotes is left, which does not parse.
 */
export function parseWithoutManagedFields(text: string): unknown {
  const start = text.indexOf(',"managedFields":[{"');
  const end = start < 0 ? -1 : text.indexOf("}]", start);
  try {
    return JSON.parse(end < 0 ? text : text.slice(0, start) + text.slice(end + 2));
  } catch {
    return JSON.parse(text);
  }
}
