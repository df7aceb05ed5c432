/**
 * Runs a test file inside this process, as often as needed. `bun test` would cost a process and a whole file
 * for each mutant.
 */
import { expect } from "bun:test";
import fc from "fast-check";

export interface TestCase {
  readonly name: string;
  readonly run: () => void;
}

/** Evaluates the file and its imports again, so no state is left from the previous mutant. */
export type LoadTests = (activeMutant: number, reachSite: (site: number) => void) => TestCase[];

type Body = (...row: unknown[]) => unknown;
type Declare = (name: string, body: Body) => void;

export async function compileTestFile(
  path: string,
  sources: ReadonlyMap<string, string>,
): Promise<LoadTests> {
  const { outputs } = await Bun.build({
    entrypoints: [path],
    files: Object.fromEntries(sources),
    external: ["bun:test", "fast-check"],
    target: "node",
    format: "cjs",
  });
  const code = `"use strict";${await outputs[0]?.text()}`;
  const evaluate = new Function("module", "require", "activeMutant", "reachSite", code);
  return (activeMutant, reachSite) => {
    const tests: TestCase[] = [];
    const modules: Record<string, unknown> = { "bun:test": collectInto(tests), "fast-check": fc };
    evaluate({}, (name: string) => modules[name] ?? require(name), activeMutant, reachSite);
    return tests;
  };
}

/** The part of `bun:test` that tests of core use. */
function collectInto(tests: TestCase[]): object {
  const test: Declare = (name, body) => {
    const run = (): void => {
      if (body() instanceof Promise) throw new Error("Only synchronous tests can judge mutants");
    };
    tests.push({ name, run });
  };
  return { expect, test: withEach(test), describe: withEach((_, body) => body()), setDefaultTimeout() {} };
}

function withEach(declare: Declare): Declare {
  const each =
    (rows: readonly unknown[]): Declare =>
    (name, body) => {
      for (const row of rows) declare(name, () => (Array.isArray(row) ? body(...row) : body(row)));
    };
  return Object.assign(declare, { each });
}
