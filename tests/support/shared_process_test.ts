import { describe, expect, test } from "bun:test";
import { join } from "node:path";
import { eventually } from "./eventually.ts";
import { runFixture } from "./fixture.ts";
import { isRunning, spawnShared } from "./shared_process.ts";

const fixture = join(import.meta.dir, "shared_process_fixture.ts");

describe("a process that tests share", () => {
  test("outlasts a test that times out", async () => {
    const { results } = await runFixture(fixture, "times out|the next");
    expect(results).toEqual(["(fail) times out", "(pass) the next has the process"]);
  });

  test("ends when the test process crashes", async () => {
    const { pid } = await runFixture(fixture, "crashes");
    expect(pid).toBeGreaterThan(0);
    await eventually("it ends", () => !isRunning(pid));
  });

  test.each([
    ["SIGTERM", 143],
    ["SIGKILL", 137],
  ])("has its own id and output, and ends on %s", async (signal, exitCode) => {
    const child = spawnShared(["sh", "-c", "echo own >&2; echo $$; exec sleep 100"], { stderr: "pipe" });
    const { value } = await child.stdout.getReader().read();
    expect(Number(new TextDecoder().decode(value))).toBe(child.pid);
    child.kill(signal);
    expect([await child.exited, await child.stderr.text()]).toEqual([exitCode, "own\n"]);
    expect(isRunning(child.pid)).toBe(false);
  });

  test("has the exit code of a command that ends at once", async () => {
    const child = spawnShared(["false"], { mayEndWith: [1] });
    expect(await child.exited).toBe(1);
  });
});
