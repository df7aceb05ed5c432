import { afterAll, expect, test } from "bun:test";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../support/eventually.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { playLanes } from "./lanes.ts";
import { runStage } from "./stage.ts";
import { summary } from "./summary.ts";

const directory = temporaryDirectory("stage");
afterAll(() => rmSync(directory, { recursive: true }));

function play(name, body, signal = new AbortController().signal) {
  const file = join(directory, `${name}_test.ts`);
  writeFileSync(file, `import { test } from "bun:test"; ${body}`);
  const argv = ["test", "--timeout", "60000", file];
  return runStage({ name, argv, lane: "quiet", limitMs: 60_000 }, {}, signal, directory);
}

test("an interrupted stage counts the tests that have ended, and fails", async () => {
  const mark = join(directory, "third");
  const interrupted = new AbortController();
  const playing = play(
    "interrupted",
    `test("one", () => {}); test("two", () => { throw 2; });
     test("three", () => Bun.write("${mark}", "").then(() => Bun.sleep(50_000)));`,
    interrupted.signal,
  );
  await eventually("the third test runs", () => existsSync(mark));
  interrupted.abort();
  expect(await playing).toMatchObject({
    passed: 1,
    failures: [{ test: "two" }, { test: "interrupted", message: expect.stringMatching(/^was interrupted/) }],
  });
});

test("a stage fails if it exits before its last test, even with code 0", async () => {
  const result = await play("early", `test("one", () => {}); test("two", () => process.exit(0));`);
  expect(result).toMatchObject({ passed: 1, failures: [{ test: "early" }] });
});

test("quiet stages and those of the cluster never run beside their like", async () => {
  const lanes = ["cluster", "quiet", "common", "background"];
  const stages = [1, 2, 3].flatMap((number) => lanes.map((lane) => ({ name: `${lane} ${number}`, lane })));
  const running = new Set();
  const played = [];
  await playLanes(stages, new AbortController().signal, async (stage) => {
    if (stage.lane === "quiet" || stage.lane === "cluster") expect(running).not.toContain(stage.lane);
    running.add(stage.lane);
    await Bun.sleep(0);
    running.delete(stage.lane);
    played.push(stage.name);
  });
  expect(played.sort()).toEqual(stages.map(({ name }) => name).sort());
});

test("the summary lists the ten slowest stages, and what an interruption left out", () => {
  const none = { failures: [], skipped: 0, skippedNames: [], cpuMs: 0 };
  const results = Array.from({ length: 12 }, (_, at) => ({ ...none, name: `s${at}`, passed: 1, tookMs: at }));
  const text = summary({ results, missing: [], notStarted: 3, tookMs: 0 });
  expect(text.match(/s\d+$/gm).join(" ")).toBe("s11 s10 s9 s8 s7 s6 s5 s4 s3 s2");
  expect(text).toContain("3 stages, because the run was interrupted");
  expect(text).toEndWith("\n12 passed, 0 failed, 0 skipped");
});

test("the last lines say that real Kubernetes did not run, and how to get it", () => {
  const skippedNames = Array.from({ length: 50 }, (_, at) => `test ${at}`);
  const results = [{ name: "cluster", passed: 0, failures: [], skipped: 50, skippedNames }];
  const text = summary({
    results,
    missing: ["etcd: install micromamba"],
    clusterLacks: "etcd",
    notStarted: 0,
    tookMs: 0,
  });
  expect(text.split("\n").slice(-5).join(" ")).toMatch(
    /install micromamba +No test ran on the real Kubernetes cluster: it needs etcd/,
  );
});
