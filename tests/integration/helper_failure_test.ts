import { afterAll, describe, expect, test } from "bun:test";
import { openSync, rmSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../support/eventually.ts";
import { HelperFailed, reportFailure, unlessHelperFails, watchDaemon } from "../support/helper_failure.ts";
import { LineProcess } from "../support/line_process.ts";
import { must, run } from "../support/run.ts";
import { spawnShared } from "../support/shared_process.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { Bird } from "./harness/bird.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { L2Tcpdump } from "./harness/l2_tcpdump.ts";
import { cannotRun } from "./harness/netns_pair.ts";

/** Longer than a test may take. */
const hourMs = 3_600_000;
const failing = ["sh", "-c", "echo $((6 * 7)) >&2; exit 3"];
const itsWords = "ended with exit code 3:\n42";
const directory = temporaryDirectory("helpers");
afterAll(() => rmSync(directory, { recursive: true }));

const forever = () => eventually("never", () => false, hourMs);
const expectNoFailure = async () => expect(await eventually("at once", () => true)).toBe(true);

describe("a helper that ends unasked", () => {
  test("ends a wait, in its probe and in its pause", async () => {
    for (const probe of [() => false, () => new Promise(() => {})]) {
      spawnShared(failing, { stderr: "ignore" });
      await expect(eventually("never", probe, hourMs, hourMs)).rejects.toThrow(itsWords);
    }
  });

  test.each([
    ["inherited", () => ({})],
    ["piped", () => ({ stderr: "pipe" })],
    ["a file", () => ({ stderr: Bun.file(join(directory, "file")) })],
    ["a descriptor", () => ({ stdio: ["ignore", "ignore", openSync(join(directory, "descriptor"), "a")] })],
  ])("is quoted if its standard error is %s", async (_, options) => {
    spawnShared(failing, options());
    await expect(forever()).rejects.toThrow(itsWords);
  });

  test("ends the next wait if none runs, and no later one", async () => {
    await spawnShared(["true"], {}).exited;
    await expect(forever()).rejects.toThrow("true ended with exit code 0");
    await expectNoFailure();
  });

  test("is not lost on a wait that has just got its result", async () => {
    const finishing = unlessHelperFails(() => true);
    reportFailure(new HelperFailed("just then"));
    await finishing;
    await expect(eventually("never", () => false, 0)).rejects.toThrow("just then");
  });

  test("is forgotten when its test cleans up", async () => {
    const child = spawnShared(failing, {});
    await child.exited;
    child.kill();
    await expectNoFailure();
  });

  test("is noticed after it was frozen", async () => {
    const child = spawnShared(["sleep", "100"], {});
    child.kill("SIGSTOP");
    process.kill(child.pid, "SIGKILL");
    await expect(forever()).rejects.toThrow("exit code 137");
  });

  test("is noticed if it is no child", async () => {
    using _ = watchDaemon(() => "the daemon ended");
    await expect(forever()).rejects.toThrow("the daemon ended");
  });

  test("is quoted at each question", async () => {
    const child = new LineProcess([], join(directory, "absent.ts"));
    for (const question of [1, 2]) await expect(child.ask(question)).rejects.toThrow("not found");
    await expectNoFailure();
  });
});

test("a helper may end by a signal of the test, or with its input", async () => {
  const killed = spawnShared(["sleep", "100"], {});
  const closed = spawnShared(["cat"], { stdin: "pipe" });
  killed.kill("SIGKILL");
  closed.stdin.end();
  await Promise.all([killed.exited, closed.exited]);
  await expectNoFailure();
});

test.each([
  ["mlbt-absent", "cannot start"],
  ["env mlbt-absent", "No such file"],
  ["sh -c mlbt-absent", "not found"],
  ["sleep --absent", "unrecognized option"],
])("the command %j is not tried again", async (line, words) => {
  const probe = async () => (await run(line.split(" "), { env: { LC_ALL: "C" } })).code === 0;
  await expect(eventually("never", probe, hourMs)).rejects.toThrow(words);
});

test("a command that only fails is tried again", async () => {
  const commands = [failing, ["echo", "up"]];
  expect(await eventually("it is up", () => must(commands.shift()))).toBe("up\n");
});

const lacking = cannotRun("arping", "tcpdump", "bird");
test.skipIf(lacking !== undefined)(
  `real programs say what they refuse${lacking ? ` (${lacking})` : ""}`,
  async () => {
    const lan = new L2Lan(["client"]);
    try {
      expect(() => lan.arping("client", "10.77.0.99", 1, "-y")).toThrow("invalid option");
      await expect(L2Tcpdump.start(lan, "client", ["and"], () => {})).rejects.toThrow("syntax error");
      await expect(Bird.start(lan.namespace("client"), "nonsense;")).rejects.toThrow("syntax error");
    } finally {
      lan.remove();
    }
  },
);
