import { expect, test } from "bun:test";
import { announcement, configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { NodeDeaths } from "#core/pod_readiness/mod.ts";
import { overview } from "./mod.ts";

/** Each word is a speaker and the nodes that it finds dead. With `!` it is silent. All Pods are on x. */
function play(words: string, cluster = new TestCluster()) {
  const all = words.split(" ");
  cluster
    .configure(
      configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1/32"] }),
      configOf("L2Advertisement", "lan", {}),
    )
    .lead()
    .service("web", {}, ["x"]);
  const isNew = cluster.state.speakers.all().length === 0;
  for (const [name] of isNew ? all : []) cluster.speaker(name);
  for (const [name, sign, ...dead] of all) {
    const members = all
      .filter(([node]) => node !== name)
      .map(([node]) =>
        dead.includes(node) ? { node, state: "dead", isNodeDead: true } : { node, state: "alive" },
      );
    if (sign === "!") cluster.silence(name);
    else cluster.speaker(name, { members, announcements: name === "a" ? [announcement("192.0.2.1")] : [] });
  }
  return cluster;
}

test.each([
  ["two reporting nodes, and the last report still stands", "a:x b:x x:", true],
  ["one witness and a silent speaker, which another speaker hears", "a:x b: x!", false],
  ["one witness, and the only other speaker is silent too", "a:x b! x!", true],
  ["eight agree, and a ninth accuses everybody", "a:x b:x c:x d:x e:x f:x g:x h:x i:abcdefghx x!", true],
  ["only one accuses everybody", "a: b: c: i:abcx x:", false],
  ["it reports that it has lost the others", "a:x b:x c:x x:abc", false],
])("marks and problems agree: %s", (_, words, isDead) => {
  const { state } = play(words);
  expect(new NodeDeaths().follow(state, 0).begun.map(({ node }) => node)).toEqual(isDead ? ["x"] : []);
  expect(overview(state).services.reachable).toBe(isDead ? 0 : 1);
});

test("a report that arrives after a death outweighs the quorum, and the fault keeps its start", () => {
  const cluster = play("a: b: x:");
  const steps = [
    "a:x b: x:",
    "a:x b:x x:",
    "a:x b:x x!",
    "a:x b:x x:ab",
    "a:x b:x x:",
    "a: b: x:",
    "a: b: x!",
  ];
  const verdicts = steps.map((words) => play(words, cluster.pass(1_000)).state.nodeVerdicts.get("x"));
  expect(verdicts.map(({ state, since, quorum }) => `${state} ${since} ${quorum}`.trim())).toEqual([
    "suspect 1000",
    "failed 1000 a,b",
    "dead 1000 a,b",
    "isolated 1000 a,b",
    "returning 1000 a,b",
    "alive 6000",
    "unreported 7000",
  ]);
});
