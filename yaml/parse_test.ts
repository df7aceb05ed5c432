import { describe, expect, test } from "bun:test";
import { inputLimits, type LimitError } from "#core/input/mod.ts";
import { parseYaml } from "./mod.ts";

const { depth } = inputLimits;
const lists = (count: number) => "[".repeat(count) + "]".repeat(count);
const mappings = (count: number) =>
  Array.from({ length: count }, (_, level) => `${" ".repeat(level)}a:`).join("\n");
const chain = (count: number, body: (previous: string) => string) =>
  Array.from({ length: count }, (_, index) => `a${index + 1}: &a${index + 1} ${body(`*a${index}`)}\n`).join(
    "",
  );

function refusal(parse: () => unknown): string | undefined {
  try {
    parse();
    return undefined;
  } catch (error) {
    return `${(error as LimitError).why.code} in line ${(error as LimitError).line}`;
  }
}

describe("parseYaml()", () => {
  test.each([
    ["lists at the limit", lists(depth)],
    ["mappings at the limit", mappings(depth)],
    [
      "brackets in strings and comments",
      `a: "${"[".repeat(999)}"\n# ${"{".repeat(999)}\nb: |\n  ${"[".repeat(999)}`,
    ],
    ["a pool with 10,000 ranges", `addresses:\n${"  - 2001:db8::1-2001:db8::2\n".repeat(10_000)}`],
    ["a List that is larger than an object", `items:\n${`- ${"a".repeat(2 ** 20)}\n`.repeat(4)}kind: List\n`],
    ["documents that are larger together", `a: ${"a".repeat(2 ** 20)}\n---\n`.repeat(4)],
    ["an anchor's name used again inside it", "a: &x [&x 1, *x]"],
    ["nothing", ""],
  ])("reads %s", (_, text) => expect(parseYaml(text)[0].errors).toEqual([]));

  test.each([
    ["one list too many", lists(depth + 1), "input.depth in line 1"],
    ["100,000 lists", `\n\na: ${lists(100_000)}`, "input.depth in line 3"],
    ["unclosed brackets", "{".repeat(100_000), "input.depth in line 1"],
    ["dashes", "- ".repeat(100_000), "input.depth in line 1"],
    ["explicit keys", "? ".repeat(100_000), "input.depth in line 1"],
    ["mappings", mappings(1_000), `input.depth in line ${depth + 2}`],
    [
      "depth through aliases",
      `a0: &a0 x\n${chain(3, (alias) => lists(99).replace("[]", `[${alias}]`))}`,
      "input.depth in line 4",
    ],
    [
      "aliases of aliases",
      `a0: &a0 x\n${chain(9, (alias) => `[${`${alias},`.repeat(10)}]`)}`,
      "input.expansion in line 6",
    ],
    [
      "aliases of a long string",
      `a: &a ${"x".repeat(2 ** 20)}\nb: [*a, *a, *a, *a]`,
      "input.expansion in line 2",
    ],
    ["too many aliases", `a: &a 1\nb: [${"*a,".repeat(10_001)}]`, "input.aliases in line 2"],
    ["an anchor that contains itself", "a: &a [*a]", "input.cycle in line 1"],
    ["a large object", `a: 1\n---\nb: ${"x".repeat(4 * 2 ** 20)}`, "input.object-size in line 2"],
    ["a long list on one line", `[${"1,".repeat(100_001)}]`, "input.object-entries in line 1"],
    ["a long List", `kind: List\nitems:\n${"- 1\n".repeat(2_000_000)}`, "input.text-entries in line 1"],
    ["many documents", "---\n".repeat(100_001), "input.documents in line 100001"],
  ])("refuses %s", (_, text, expected) => expect(refusal(() => parseYaml(text))).toBe(expected));
});

test("one object cannot pass for a List, or for several", () => {
  for (const text of [`kind: List\nitems: [${"1,".repeat(100_001)}]`, `[${"\n{},1".repeat(60_000)}]`])
    expect(refusal(() => parseYaml(text, { isOneObject: true }))).toBe("input.object-entries in line 1");
});

test("a repeated key is an error at its place, but a repeated merge is none", () => {
  const [{ errors }] = parseYaml("a: 1\nb: {a: 1}\n'a': 2\n<<: {}\n<<: {}", { merge: true });
  expect(errors.map(({ code, pos }) => [code, pos[0]])).toEqual([["DUPLICATE_KEY", 15]]);
});

test.each([`a: "${"\\q".repeat(1_000)}"`, "]".repeat(1_000)])(
  "one object has at most 100 errors (%#)",
  (text) => {
    expect(parseYaml(text, { isOneObject: true })[0].errors).toHaveLength(100);
  },
);
