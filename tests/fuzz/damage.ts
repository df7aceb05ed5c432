/** Turns valid inputs into nearly valid ones. Each function leaves some inputs as they are. */
import type { Choices } from "./choices.ts";

const edgeBytes = [0, 1, 2, 3, 4, 8, 16, 32, 33, 0x7f, 0x80, 0x81, 0xc0, 0xfe, 0xff];

export function damageBytes(choose: Choices, original: Iterable<number>): Uint8Array<ArrayBuffer> {
  const bytes = [...original];
  const edits: ((at: number) => unknown)[] = [
    (at) => bytes.splice(at, 1, choose.pick(edgeBytes)),
    (at) => bytes.splice(at, 1, choose.below(256)),
    (at) => bytes.splice(at, 1, (bytes[at] ?? 0) ^ (1 << choose.below(8))),
    (at) => bytes.splice(at, 1, (bytes[at] ?? 0) + choose.pick([-1, 1])),
    (at) => bytes.fill(choose.pick([0, 0xff]), at, at + choose.pick([2, 4, 6, 16])),
    (at) => bytes.splice(at, 1 + choose.below(8)),
    (at) => bytes.splice(at, 0, ...bytes.slice(at, at + choose.below(40))),
    (at) => bytes.splice(at),
  ];
  for (const edit of choose.list(3, () => choose.pick(edits))) edit(choose.below(bytes.length));
  return Uint8Array.from(bytes);
}

/** The pieces in which TCP may deliver the bytes. */
export function inChunks(choose: Choices, bytes: Uint8Array): Uint8Array[] {
  const cuts = [0, ...choose.list(5, () => choose.below(bytes.length))].sort((a, b) => a - b);
  return cuts.map((cut, index) => bytes.subarray(cut, cuts[index + 1]));
}

/** An element that no page has: it appears only where input was not escaped. */
export const markup = "<fuzz-mark>";
/** Every plain object has these, so a table that is indexed by input seems to have them too. */
export const inheritedNames = ["constructor", "__proto__", "toString"];
export const edgeTexts: readonly string[] = [
  ...[
    "",
    " ",
    "\n",
    "\0",
    "\u00a0",
    "\ud800",
    "한글",
    "%",
    "a".repeat(300),
    `"'>${markup}`,
    ...inheritedNames,
  ],
  ...["0", "-1", "1.5", "1e999", "4294967296", "9".repeat(30), "true", "null", "{}", "[]", "*", "a/b", "a=b"],
  ...["0.0.0.0/0", "::/0", "255.255.255.255", "::ffff:10.0.0.1", "10.0.0.9-10.0.0.1", "fe80::1%eth0"],
  ...["0s", "-1s", "9999999999h", "65536:65536", "0000-00-00T00:00:00Z", "9999-12-31T23:59:59Z"],
];
export const edgeNumbers = [0, 1, -1, 0.5, 33, 129, 256, 65_536, 2 ** 31, 2 ** 32, 2 ** 53, 1e308];
const syntax = [
  ..."-:/.,=!()[]{}\"'\\#|?\t",
  "&a ",
  "*a ",
  "&a [*a]",
  "<<: ",
  "!!binary ",
  "!!set ",
  "\n---\n",
  "\n- ",
];

export function damageText(choose: Choices, original: string): string {
  let text = original;
  for (let left = choose.below(3); left > 0; left--) {
    const tokens = text.split(/\b/);
    const inserted = choose.pick(choose.pick([syntax, edgeTexts, tokens, [""]])) ?? "";
    text = tokens.toSpliced(choose.below(tokens.length + 1), choose.below(2), inserted).join("");
  }
  return text;
}

/** A copy of a JSON value with fields changed, removed, repeated or added, at any depth. */
export function damageJson(choose: Choices, original: unknown): unknown {
  let value = original;
  for (let left = choose.below(3); left > 0; left--) {
    value = replaceAt(value, choose.pick(pathsIn(value)), (old) => damageValue(choose, old));
  }
  return JSON.parse(JSON.stringify(value ?? null));
}

const otherTypes: readonly unknown[] = [
  undefined,
  null,
  true,
  7,
  [],
  [null],
  {},
  { added: 1 },
  { toString: 1 },
];

function damageValue(choose: Choices, value: unknown): unknown {
  const other = choose.pick([...otherTypes, [value], choose.pick(edgeTexts)]);
  if (choose.oneIn(2)) return other;
  if (typeof value === "string") return choose.oneIn(2) ? damageText(choose, value) : choose.pick(edgeTexts);
  if (typeof value === "number") return choose.pick(edgeNumbers);
  if (Array.isArray(value)) return [...value, choose.pick([...value, other])];
  return { ...(value as object), [choose.pick(choose.pick([inheritedNames, edgeTexts]))]: other };
}

export function pathsIn(value: unknown): string[][] {
  const entries = typeof value === "object" && value !== null ? Object.entries(value) : [];
  return [[], ...entries.flatMap(([key, child]) => pathsIn(child).map((path) => [key, ...path]))];
}

function replaceAt(value: unknown, [key, ...rest]: string[], change: (old: unknown) => unknown): unknown {
  if (key === undefined) return change(value);
  const child = replaceAt((value as Record<string, unknown>)[key], rest, change);
  return Array.isArray(value) ? value.with(Number(key), child) : { ...(value as object), [key]: child };
}
