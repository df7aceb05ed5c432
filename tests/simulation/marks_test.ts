// @lane background
/** docs/dead_nodes.md: which Pods two controllers mark, and their brakes. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { limitMs } from "./sim_command.ts";
import { startTracer } from "./tracer.ts";

setDefaultTimeout(limitMs);
const trace = startTracer();
const nodes = ["node1", "node2", "node3", "node4", "node5"];
const apart = (forMs: number, ...some: string[]) => ({
  atMs: 0,
  fault: "partition",
  nodes: some,
  keepsUplinks: false,
  forMs,
});

const off = (node: string, atMs: number, forMs: number) => ({ atMs, fault: "power-off", node, forMs });
const safeMode = (atMs: number, forMs: number) => ({ atMs, fault: "safe-mode", forMs });

function traceOf(actions: object[]): Promise<string> {
  const setup = [
    { set: "pool", name: "lan", to: { first: 1, last: 1 } },
    { set: "l2", name: "l2", to: { pools: ["lan"] } },
    { set: "endpoints", name: "web", to: { nodes } },
    { set: "service", name: "web", to: { families: ["IPv4"], port: 80 } },
  ];
  return trace({ seed: 1, nodes: 5, controllers: 2, restMs: 0, marksPods: true, setup, episodes: [actions] });
}

test.each([
  [
    "a node that is away for 4 s is marked until it is back",
    [apart(4_000, "node5")],
    ["node5 is marked 0", "node5 is ready 4"],
  ],
  [
    "the other controller marks the leader's node",
    [{ atMs: 0, fault: "reboot", node: "node1", forMs: 30_000 }],
    ["node1 is marked 0"],
  ],
  [
    "a speaker's crash marks nothing",
    [{ atMs: 0, fault: "crash", node: "node5", component: "speaker", forMs: 8_000 }],
    [],
  ],
  [
    "nodes that have been off for long do not count towards the safety limit",
    [off("node5", 0, 60_000), off("node4", 4_000, 56_000), off("node3", 50_000, 25_000)],
    ["node5 is marked 0", "node4 is marked 4", "node3 is marked 50"],
  ],
  [
    "a silent switch marks nothing while two nodes are off",
    [
      off("node5", 0, 70_000),
      off("node4", 4_000, 66_000),
      ...nodes.map((node) => ({ ...apart(8_000, node), atMs: 50_000 })),
    ],
    ["node5 is marked 0", "node4 is marked 4"],
  ],
  [
    "safe mode restores the Pods of a dead node, and marks no others",
    [off("node5", 0, 38_000), safeMode(24_000, 30_000), off("node4", 26_000, 10_000)],
    ["node5 is marked 0", "node5 is ready 24"],
  ],
  [
    "safe mode leaves the Pods of a node that Kubernetes has given up",
    [off("node5", 0, 70_000), safeMode(44_000, 10_000)],
    ["node5 is marked 0"],
  ],
  ["a silent switch marks nothing", nodes.map((node) => apart(8_000, node)), []],
])("%s", async (_, actions, expected) => {
  const output = await traceOf(actions);
  const during = output.slice(output.search(/^.* operator \{"atMs"/m));
  const evenSecondOf = (line: string) =>
    2 * Math.floor((Number.parseFloat(line) - Number.parseFloat(during)) / 2);
  expect(
    Array.from(during.matchAll(/^ *[\d.]+ pod (.*)/gm), ([line, what]) => `${what} ${evenSecondOf(line)}`),
  ).toEqual(expected);
});

test("status names the safety limit while it applies, and the limit ends when Kubernetes gives up the earlier nodes", async () => {
  const output = await traceOf([
    off("node5", 0, 70_000),
    off("node4", 0, 70_000),
    off("node3", 15_000, 55_000),
    ...[38_000, 52_000].map((atMs) => ({ atMs, fault: "status", forMs: 0 })),
  ]);
  expect(output.match(/more than half of the nodes|node3 is marked/gi)).toEqual([
    "more than half of the nodes",
    "node3 is marked",
  ]);
});
