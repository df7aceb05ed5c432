import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { firstRuns, inTurn } from "./runs.ts";
import { laneOf, stagesOf, testFiles } from "./stages.ts";

const filesOf = (stages) => stages.flatMap(({ argv }) => argv.filter((word) => word.startsWith("./"))).sort();
const namesOf = (stages) => stages.map(({ name }) => name);

test("all has every test file once, and each run has the shorter one", () => {
  const [main, ci, all] = ["main", "ci", "all"].map((run) => filesOf(stagesOf(run)));
  expect(all).toEqual(
    testFiles()
      .map((file) => `./${file}`)
      .sort(),
  );
  expect(ci).toEqual(expect.arrayContaining(main));
  expect(main.length).toBeLessThan(ci.length);
  expect(ci.length).toBeLessThan(all.length);
});

test("the default run and the rest of CI together have each stage of CI once", () => {
  const both = [...stagesOf("main"), ...stagesOf("ci", [], undefined, true)];
  expect(namesOf(both).sort()).toEqual(namesOf(stagesOf("ci")).sort());
});

test.each(firstRuns)("each alternative of %s matches a file", (pattern) => {
  const files = testFiles();
  for (const one of Bun.$.braces(pattern))
    expect(
      files.some((file) => new Bun.Glob(one).match(file)),
      one,
    ).toBe(true);
});

test("the shards together have every stage once", () => {
  const shards = [1, 2, 3].flatMap((number) => stagesOf("ci", [], { number, total: 3 }));
  expect(namesOf(shards).sort()).toEqual(namesOf(stagesOf("ci")).sort());
});

test("a text also finds files that only the longest run has", () => {
  expect(namesOf(stagesOf("ci", ["sandbox_api_watch"]))).toEqual([
    "tests/integration/sandbox_api_watch_test.ts",
  ]);
});

test("each file that uses the real cluster is a stage of its lane, the release first", () => {
  const using = testFiles().filter((file) =>
    /^ *onCluster\(|await (Installed|ClusterSite)\.start\(/m.test(readFileSync(file, "utf8")),
  );
  expect(namesOf(stagesOf("all").filter(({ lane }) => lane === "cluster"))).toEqual(using);
  expect(using[0]).toBe("tests/cluster/release_test.ts");
});

test("a file is in the common lane unless it names another", () => {
  expect([laneOf("import x"), laneOf("// @lane quiet\nimport x")]).toEqual(["common", "quiet"]);
  expect(() => laneOf("// @lane calm")).toThrow("allowed are cluster, quiet, common, background");
});

test("inTurn() alternates, and gives every choice in the longest run", () => {
  expect([0, 1, 2].map((turn) => inTurn(["a", "b"], turn, "ci"))).toEqual([["a"], ["b"], ["a"]]);
  expect(inTurn(["a", "b"], 1, "all")).toEqual(["a", "b"]);
});
