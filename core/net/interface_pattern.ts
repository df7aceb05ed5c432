/**
 * Patterns for the names of interfaces, as in a shell: `*` stands for any text, `?` for one character, and a backslash
 * makes the next character plain. A name without these is its own pattern.
 */
export function matchesInterface(patterns: Iterable<string>, name: string): boolean {
  for (const pattern of patterns) if (matches(pattern, name)) return true;
  return false;
}

/** The pattern that matches this name alone. */
export function exactInterface(name: string): string {
  return name.replace(/[*?\\]/g, "\\$&");
}

/** A name has at most 15 bytes (IFNAMSIZ). Brackets and anchors are refused: they are meant as a regular expression. */
export function isInterfacePattern(text: string): boolean {
  return /^[\w.@*?-]{1,15}$/.test(text);
}

/** Allocates nothing, because it runs for ARP requests. After a mismatch the last star takes one more character. */
function matches(pattern: string, name: string): boolean {
  let at = 0;
  let afterStar = -1;
  let starEnd = 0;
  for (let index = 0; index < name.length; ) {
    const plainAt = pattern[at] === "\\" ? at + 1 : at;
    if (pattern[at] === "*") {
      afterStar = ++at;
      starEnd = index;
    } else if (pattern[at] === "?" || pattern[plainAt] === name[index]) {
      at = plainAt + 1;
      index++;
    } else if (afterStar >= 0) {
      at = afterStar;
      index = ++starEnd;
    } else return false;
  }
  while (pattern[at] === "*") at++;
  return at === pattern.length;
}
