import { afterEach, expect, test } from "bun:test";
import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { downloaded } from "./foreign.ts";
import { projectRoot } from "./project.ts";

const name = `download-test-${process.pid}`;
const directory = join(projectRoot, ".tools", name);
const inCache = () => readdirSync(dirname(directory)).filter((each) => each.startsWith(name));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

test("two builds that download the same folder at the same time both get it", async () => {
  const download = () => downloaded(name, async (into) => writeFileSync(join(into, "program"), ""));

  expect(await Promise.all([download(), download()])).toEqual([directory, directory]);
  expect(existsSync(join(directory, "program"))).toBe(true);
  expect(inCache()).toEqual([name]);
});

test("a failed download leaves nothing in the cache", async () => {
  const download = downloaded(name, (into) => {
    writeFileSync(join(into, "half"), "");
    throw new Error("the mirror is down");
  });

  await expect(download).rejects.toThrow("the mirror is down");
  expect(inCache()).toEqual([]);
});
