import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { instrument } from "./instrument.ts";
import { MutantRunner } from "./runner.ts";

const directory = realpathSync(mkdtempSync(join(tmpdir(), "metallb-mutation-")));
afterAll(() => rmSync(directory, { recursive: true }));

const path = join(directory, "count.ts");
const source = `export const unused = () => "unused";
const step = 3 - 2;
export function count(to: number) { let n = 0; while (n < to) n += step; return n > 9 ? 9 : n; }`;
writeFileSync(path, source);
const instrumented = await instrument([path]);

async function judge(tests: string, replacement: string): Promise<string> {
  const file = join(directory, "count_test.ts");
  writeFileSync(
    file,
    `import { expect, test } from "bun:test"; import { count } from "./count.ts"; ${tests}`,
  );
  const runner = new MutantRunner(instrumented);
  await runner.addTestFile(file);
  return runner.judge(
    instrumented.mutants.find((each) => each.replacement === replacement) ?? expect.unreachable(),
  );
}

test.each([
  ["n <= to", "killed"],
  ["3 + 2", "killed"],
  ["n -= step", "endless"],
  ["n >= 9", "survived"],
  ['""', "not covered"],
])("the mutant %s: %s", async (replacement, verdict) => {
  expect(await judge('test("counts", () => expect(count(2)).toBe(2));', replacement)).toBe(verdict);
  expect(readFileSync(path, "utf8")).toBe(source);
});

test.each([
  ['test("wrong", () => expect(count(2)).toBe(3));', "fails without a mutant"],
  [
    'let to = 0; test("sets", () => { to = 2; }); test("uses", () => expect(count(to)).toBe(2));',
    "fails alone",
  ],
])("a broken test kills no mutant: %s", async (tests, message) => {
  await expect(judge(tests, "n >= 9")).rejects.toThrow(message);
});
