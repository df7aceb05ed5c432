import { isDns1035Label } from "#core/schema/mod.ts";

const lengthMax = 63;

/**
 * New names for old ones, which could be any text. As MetalLB's configmaptocrs: the first 63 characters in lower case,
 * `_` becomes `-`, and it begins at the first letter. Every other character becomes `-`, and the end is
 * trimmed. If nothing is left, the kind and the position make the name. No two get the same name.
 */
export function renamed(old: readonly string[], kind: string): Map<string, string> {
  const taken = new Set(old.filter((name) => isDns1035Label(name)));
  const names = new Map<string, string>();
  old.forEach((name, index) => {
    if (isDns1035Label(name)) names.set(name, name);
    else if (!names.has(name)) names.set(name, free(shaped(name) || `${kind}${index + 1}`, taken));
  });
  return names;
}

function shaped(name: string): string {
  const lower = name.slice(0, lengthMax).toLowerCase();
  return lower.replaceAll(/[^-a-z0-9]/g, "-").replaceAll(/^[^a-z]+|-+$/g, "");
}

function free(name: string, taken: Set<string>): string {
  let found = name;
  for (let count = 2; taken.has(found); count++) {
    const suffix = `-${count}`;
    found = `${name.slice(0, lengthMax - suffix.length)}${suffix}`;
  }
  taken.add(found);
  return found;
}
