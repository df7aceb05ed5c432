import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileProgram } from "#tools/image/build.ts";

const directory = mkdtempSync(join(tmpdir(), "metallb-build-test-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** A text of the sandbox's commands, one of its nodes, and one of its API server. */
const sandboxTexts = ["as if the cable were unplugged", "masqueraded", "may not change once set"];
const manualPage = join(import.meta.dir, "../../docs/ko/forecast.md");

function sandboxTextsIn(program: string): string[] {
  const bytes = readFileSync(program);
  return sandboxTexts.filter((text) => bytes.includes(text));
}

test("the image's program has the manual but no sandbox, says where to get that, and still checks Services", async () => {
  const program = await compileProgram(directory);
  expect(sandboxTextsIn(program)).toEqual([]);
  expect(readFileSync(program).includes(readFileSync(manualPage))).toBe(true);
  for (const args of [[], ["--demo"], ["status", "--help"]]) {
    const { exitCode, stderr } = await Bun.$`LC_ALL=C ${program} sandbox ${args}`.nothrow().quiet();
    expect(stderr.toString()).toContain("./run sandbox");
    expect(exitCode).toBe(1);
  }
  const file = join(directory, "service.json");
  const spec = { type: "LoadBalancer", ports: [{ port: 70_000 }] };
  await Bun.write(file, JSON.stringify({ apiVersion: "v1", kind: "Service", metadata: { name: "a" }, spec }));
  expect(await Bun.$`${program} check ${file} 2>&1`.nothrow().text()).toContain("spec.ports[0].port");
}, 120_000);

test("the command that users download has it", async () => {
  expect(sandboxTextsIn(await compileProgram(directory, { withSandbox: true }))).toEqual(sandboxTexts);
}, 120_000);
