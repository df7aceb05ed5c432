// @lane background
/**
 * What the recommended profile does at rest and for a new Service. CPU time follows these counts, and they are the same on every machine.
 * Each limit is about a tenth above its count, and what has none must not happen, such as a start of `nft`.
 * Raise one only after `bun run bench kubernetes` has shown what that costs.
 */
import { beforeAll, expect, test } from "bun:test";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { limitMs, simCommand } from "./sim_command.ts";
import { formatScenario } from "./system/scenario_file.ts";

const { sim, folder } = simCommand();
const nodes = ["node1", "node2", "node3"];
const processes = { speaker: nodes.length, controller: 2 };
const newServices = 20;
let work: { seconds: number; part: string; what: string }[];

const served = (name: string, families: string[]) => [
  { set: "service", name, to: { families, port: 80, pool: "lan" } },
  { set: "endpoints", name, to: { nodes } },
];

beforeAll(async () => {
  const setup = [
    { set: "pool", name: "lan", to: { first: 1, last: 30 } },
    { set: "l2", name: "l2", to: { pools: ["lan"] } },
    { set: "peer", name: "external", to: { holdSeconds: 90 } },
    ...["web", "dns", "mail"].flatMap((name) => served(name, ["IPv4", "IPv6"])),
  ];
  const actions = Array.from({ length: newServices }, (_, at) =>
    served(`new-${at}`, ["IPv4"]).map((change) => ({ ...change, atMs: 120_000 + 250 * at })),
  );
  const profile = {
    controllers: 2,
    hasNetAdmin: true,
    marksPods: true,
    clusterIps: "served",
    hasNodeAddresses: true,
  };
  const file = join(folder, "work.yaml");
  writeFileSync(
    file,
    formatScenario({ seed: 1, nodes: 3, restMs: 10_000, ...profile, setup, episodes: [actions.flat()] }),
  );
  const { output } = await sim("--trace", "--work", "--no-shrink", "--replay", file);
  expect(output.slice(-1_000)).toContain("1 played, 0 failed");
  const start = Number.parseFloat(/^.* operator \{.*new-0/m.exec(output)[0]);
  work = Array.from(
    output.matchAll(/^ *([\d.]+) \S*(speaker|controller)\S* work (\w+)/gm),
    ([, at, part, what]) => ({
      seconds: at - start,
      part,
      what,
    }),
  );
}, limitMs);

/** The times count from the first new Service. */
const spans = {
  "a minute at rest": { from: -60, to: 0, units: 1 },
  "a new Service, of four a second": { from: 0, to: 8, units: newServices },
};

test.each([
  ["speaker", "a minute at rest", { wakeUps: 550, workerWakeUps: 1_680, decisions: 175, elementChanges: 20 }],
  ["controller", "a minute at rest", { wakeUps: 160, events: 20, polls: 18, requests: 3 }],
  [
    "speaker",
    "a new Service, of four a second",
    {
      wakeUps: 20.5,
      workerWakeUps: 29.5,
      decisions: 20.5,
      elections: 1.5,
      elementChanges: 1.4,
      requests: 1.1,
    },
  ],
  ["controller", "a new Service, of four a second", { wakeUps: 11.3, events: 5.5, polls: 1, requests: 1.6 }],
])("the work of one %s for %s", (part, span, limits) => {
  const { from, to, units } = spans[span];
  const done = work.filter((each) => each.part === part && each.seconds >= from && each.seconds < to);
  const counts = Array.from(
    Map.groupBy(done, ({ what }) => what),
    ([what, { length }]) => [what, length / units / processes[part]],
  );
  expect(Object.fromEntries(counts.filter(([what, count]) => count > (limits[what] ?? 0)))).toEqual({});
  expect(counts.map(([what]) => what).sort()).toEqual(Object.keys(limits).sort());
});
