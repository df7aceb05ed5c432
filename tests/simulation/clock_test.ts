// @lane background
/** One node's wall clock jumps an hour, and later back. A client must get the same answers as without the jumps. */
import { beforeAll, expect, test } from "bun:test";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { limitMs, simCommand } from "./sim_command.ts";
import { plantedMixUps } from "./system/planted.ts";
import type { Action, Scenario } from "./system/scenario.ts";
import { formatScenario } from "./system/scenario_file.ts";

const hourMs = 3_600_000;
/** One heartbeat: a jump may wake a speaker once more, which shifts the random delays of its packets. */
const toleranceMs = 150;
const all = ["node1", "node2", "node3"];
const services = ["web", "dns", "mail", "git", "db", "chat"];
const localServices = ["cache", "queue", "search", "shop"];
const { sim, folder } = simCommand();

function podsOn(atMs: number, nodes: string[]): Action[] {
  return localServices.map((name) => ({ atMs, set: "endpoints", name, to: { nodes } }));
}

/** Both jumps come while new Pods wait for their endpoint delay and for kube-proxy. */
function scenarioOf(byMs: number): Scenario {
  return {
    seed: 1,
    nodes: all.length,
    controllers: 1,
    restMs: 0,
    setup: [
      { set: "pool", name: "lan", to: { first: 10, last: 19 } },
      { set: "l2", name: "l2", to: { pools: ["lan"], endpointDelay: "5s" } },
      ...[...services, ...localServices].flatMap((name) => [
        { set: "endpoints", name, to: { nodes: ["node1"] } },
        { set: "service", name, to: { families: ["IPv4"], port: 80, isLocal: localServices.includes(name) } },
      ]),
    ],
    episodes: [
      [
        ...podsOn(10_000, all),
        { atMs: 11_000, fault: "clock", node: "node2", byMs, forMs: 50_000 },
        { atMs: 20_000, fault: "unplug", node: "node1", forMs: 5_000 },
        { atMs: 35_000, fault: "unplug", node: "node2", forMs: 5_000 },
        ...podsOn(50_000, ["node1"]),
        ...podsOn(60_000, all),
        { atMs: 70_000, fault: "replace", component: "speaker", node: "node3", forMs: 500 },
        { atMs: 80_000, fault: "clock", node: "node2", byMs, forMs: 30_000 },
        { atMs: 81_000, fault: "replace", component: "speaker", node: "node2", forMs: 500 },
        { atMs: 95_000, fault: "reboot", node: "node3", forMs: 5_000 },
        { atMs: 115_000, fault: "reboot", node: "node2", forMs: 5_000 },
      ],
    ],
  };
}

/** A board without a battery boots with a wrong clock, which NTP corrects after `wrongForMs`. */
function failbackScenarioOf(byMs: number, wrongForMs: number): Scenario {
  const scenario = scenarioOf(byMs);
  return {
    ...scenario,
    setup: scenario.setup.with(1, { set: "l2", name: "l2", to: { pools: ["lan"], failback: "30s" } }),
    episodes: [
      [
        { atMs: 40_000, fault: "reboot", node: "node2", forMs: 5_000 },
        { atMs: 41_000, fault: "clock", node: "node2", byMs, forMs: wrongForMs },
        ...podsOn(110_000, ["node1"]),
      ],
    ],
  };
}

interface Run {
  /** Each change of the nodes that answer for an address. */
  readonly answers: { atMs: number; address: string; nodes: string }[];
  /** The invariant that ended it. */
  readonly failure: string | undefined;
}

function runWith(byMs: number, ...flags: string[]): Promise<Run> {
  return play(scenarioOf(byMs), flags);
}

async function play(scenario: Scenario, flags: string[] = []): Promise<Run> {
  const file = join(folder, "clock.yaml");
  writeFileSync(file, formatScenario(scenario));
  const { output } = await sim("--trace", "--replay", file, ...flags);
  expect(output).toContain("1 played");
  const answers = Array.from(
    output.matchAll(/^ *([\d.]+) client (\S+) is at (.*)/gm),
    ([, seconds, address, nodes]) => ({ atMs: Math.round(Number(seconds) * 1_000), address, nodes }),
  );
  return { answers, failure: /\.yaml (breaks .*)/.exec(output)?.[1] };
}

function nodesAt({ answers }: Run, address: string, atMs: number): string | undefined {
  return answers.findLast((each) => each.address === address && each.atMs <= atMs)?.nodes;
}

/** Where the client got other answers than in the usual run, for longer than the tolerance. */
function differences(run: Run, expected = usual): string[] {
  if (run.failure) return [run.failure];
  const changes = [...run.answers, ...expected.answers].sort((a, b) => a.atMs - b.atMs);
  return changes.flatMap(({ address, atMs }) => {
    const isSameAt = (ms: number) => nodesAt(run, address, ms) === nodesAt(expected, address, ms);
    const soon = changes.filter((each) => each.atMs >= atMs && each.atMs <= atMs + toleranceMs);
    if (soon.some((each) => isSameAt(each.atMs))) return [];
    return `${atMs} ms: ${address} is at ${nodesAt(run, address, atMs)}, not at ${nodesAt(expected, address, atMs)}`;
  });
}

let usual: Run;
beforeAll(async () => {
  usual = await runWith(0);
}, limitMs);

test("without a jump every invariant holds, and addresses fail over to each node", () => {
  expect(usual.failure).toBeUndefined();
  const failovers = usual.answers.filter(
    ({ address, atMs }) => atMs > 20_000 && nodesAt(usual, address, atMs - 1) === "no node",
  );
  expect(failovers.map(({ nodes }) => nodes)).toEqual(expect.arrayContaining(all));
});

test.each([hourMs, -hourMs])(
  "a wall clock that jumps by %d ms and back changes no answer, and no failover's time",
  async (byMs) => expect(differences(await runWith(byMs))).toEqual([]),
  limitMs,
);

test(
  "a failback delay lasts as long for a node that boots with a wrong clock, whenever NTP corrects it",
  async () => {
    const expected = await play(failbackScenarioOf(0, 20_000));
    expect(expected.answers.at(-1).nodes).toBe("node2");
    expect(expected.answers.at(-1).atMs).toBeGreaterThan(75_000);
    for (const byMs of [-hourMs, hourMs])
      for (const wrongForMs of [20_000, 60_000])
        expect(differences(await play(failbackScenarioOf(byMs, wrongForMs)), expected)).toEqual([]);
  },
  limitMs,
);

test.each(Object.keys(plantedMixUps))(
  "finds the planted mix-up %s with one of the jumps",
  async (name) => {
    const shows = async (byMs) => differences(await runWith(byMs, "--plant", name)).length > 0;
    expect((await shows(-hourMs)) || (await shows(hourMs))).toBe(true);
  },
  limitMs,
);
