/** Every plain value inside a JSON value, with a path such as `.rows[].name`. */
export function leavesOf(value: unknown, path = ""): [path: string, value: unknown][] {
  if (Array.isArray(value)) return value.flatMap((item) => leavesOf(item, `${path}[]`));
  if (typeof value !== "object" || value === null) return value === undefined ? [] : [[path, value]];
  return Object.entries(value).flatMap(([key, part]) => leavesOf(part, `${path}.${key}`));
}

export function valueFacts(subject: string, value: unknown): string[] {
  return leavesOf(value).map(([path, leaf]) => `${subject} ${path} = ${JSON.stringify(leaf)}`);
}

export function typeFacts(subject: string, value: unknown): string[] {
  return leavesOf(value).map(([path, leaf]) => `${subject} ${path} ${typeof leaf}`);
}
