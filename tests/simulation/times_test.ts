// @lane background
/** How soon things happen. Tests on the real clock judge only that they do. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { electionOrder } from "../e2e/support/election_order.ts";
import { limitMs } from "./sim_command.ts";
import type { Action } from "./system/scenario.ts";
import { poolAddresses } from "./system/world/changes.ts";
import { startTracer } from "./tracer.ts";

setDefaultTimeout(limitMs);
const trace = startTracer();
const all = ["node1", "node2", "node3"];
const range = { first: 1, last: 1 };
const [first, second, third] = electionOrder(poolAddresses("lan", range)[0][0], all);

const podsOn = (...nodes: string[]) => ({ set: "endpoints", name: "web", to: { nodes } });
const service = (more = {}) => ({
  set: "service",
  name: "web",
  to: { families: ["IPv4"], port: 80, pool: "lan", ...more },
});
const layer2 = (more = {}) => ({ set: "l2", name: "l2", to: { pools: ["lan"], ...more } });

/** Plays one episode. Returns the pattern's group for each later line of the trace, and the time since the first action. */
async function after(
  setup: object[],
  actions: Partial<Action> | Partial<Action>[],
  pattern = /client \S+ is at (.*)/,
) {
  const scenario = {
    ...{ seed: 1, nodes: all.length, controllers: 1, restMs: 1_000 },
    setup: [{ set: "pool", name: "lan", to: range }, ...setup],
    episodes: [[actions].flat().map((action) => ({ atMs: 10_000, ...action }))],
  };
  const output = await trace(scenario);
  const lines = output.slice(output.search(/^.* operator \{"atMs"/m)).split("\n");
  return lines
    .filter((line) => pattern.test(line))
    .map((line) => ({
      what: pattern.exec(line)[1],
      ms: 1_000 * (Number.parseFloat(line) - Number.parseFloat(lines[0])),
    }));
}

test("a new Service has its address within a second", async () => {
  const [write] = await after([layer2(), podsOn(first)], service(), /(services\/web\/status)/);
  expect(write.ms).toBeLessThan(1_000);
});

test("an address follows the only Pod within 3 s, also if kube-proxy cannot be asked, and is always answered", async () => {
  const answers = await after([layer2(), podsOn(first), service({ isLocal: true })], podsOn(second));
  expect(answers.map(({ what }) => what)).not.toContain("no node");
  expect(answers.at(-1).what).toBe(second);
  expect(answers.at(-1).ms).toBeLessThan(3_000);
});

test("a node with a new Pod takes the address when the endpoint delay is over", async () => {
  const setup = [layer2({ endpointDelay: "4s" }), podsOn(third), service({ isLocal: true })];
  const answers = await after(setup, podsOn(first, third));
  expect(answers.find(({ what }) => what.includes(first)).ms).toBeWithin(4_000, 4_500);
});

test("a node that is back takes the address when the failback time is over", async () => {
  const forMs = 3_000;
  const answers = await after([layer2({ failback: "6s" }), podsOn(...all), service()], {
    fault: "reboot",
    node: first,
    forMs,
  });
  // Speakers tell each other whole seconds.
  expect(answers.find(({ what }) => what.includes(first)).ms - forMs).toBeWithin(5_000, 7_500);
});

/** Keeps the episode running until that time. */
const statusAt = (atMs: number) => ({ atMs, fault: "status", forMs: 0 });

test("no address moves when the flap damping of all nodes ends", async () => {
  const flaps = [third, second, first]
    .flatMap((node) => [node, node, node])
    .map((node, index) => ({ atMs: index * 4_000, fault: "unplug", node, forMs: 2_000 }));
  const answers = await after([layer2(), podsOn(...all), service()], [...flaps, statusAt(100_000)]);
  expect(answers.filter(({ ms }) => ms > 38_000)).toEqual([]);
  expect(answers.at(-1).what).toBe(first);
});

test("no address of a Service with several moves when the failback delay of all nodes ends", async () => {
  const pool = { set: "pool", name: "lan", to: { first: 1, last: 3 } };
  const setup = [pool, layer2({ failback: "20s" }), podsOn(...all), service({ count: 3 })];
  const faults = all.map((node, index) => ({ atMs: index * 4_000, fault: "unplug", node, forMs: 2_000 }));
  const answers = await after(setup, [...faults, statusAt(40_000)]);
  expect(answers.filter(({ ms }) => ms > 14_000)).toEqual([]);
});

test("every node withdraws the route within a second after the Service is deleted", async () => {
  const bgp = { set: "bgp", name: "bgp", to: { pools: ["lan"] } };
  const peer = { set: "peer", name: "external", to: { holdSeconds: 90 } };
  const withdrawals = await after(
    [bgp, peer, podsOn(first), service()],
    { set: "service", name: "web" },
    /router (\S+) withdraws/,
  );
  expect(withdrawals.map(({ what }) => what).sort()).toEqual(all);
  expect(withdrawals.at(-1).ms).toBeLessThan(1_000);
});

test.each(["IPv4", "IPv6"])(
  "an %s address leaves a node that hears no requests for it within 45 s, and returns only after the fault",
  async (family) => {
    const [node, next] = electionOrder(poolAddresses("lan", range)[Number(family === "IPv6")][0], all);
    const setup = [layer2(), podsOn(...all), service({ families: [family] })];
    const answers = await after(setup, { fault: "deaf", node, forMs: 70_000 });
    expect(answers.find(({ what }) => what === next).ms).toBeWithin(10_000, 45_000);
    expect(answers.find(({ what }) => what.includes(node)).ms).toBeWithin(70_000, 90_000);
  },
);

test("a drained node withdraws its route after 5 s, and announces it again when it is the last node", async () => {
  const setup = [
    { set: "peer", name: "external", to: { holdSeconds: 90 } },
    { set: "bgp", name: "bgp", to: { pools: ["lan"] } },
    podsOn("node2", "node3"),
    service({ isLocal: true }),
  ];
  const actions = [
    { set: "node", name: "node2", to: { zone: "b", isDrained: true } },
    { atMs: 20_000, fault: "reboot", node: "node2", forMs: 5_000 },
    { atMs: 50_000, fault: "reboot", node: "node3", forMs: 5_000 },
  ];
  const updates = await after(setup, actions, /router node2 (announces|withdraws)/);
  // The first update adds the community. The node's own reboot causes none.
  expect(updates.map(({ what }) => what)).toEqual(["announces", "withdraws", "announces", "withdraws"]);
  expect(updates[1].ms).toBeWithin(5_000, 5_500);
  expect(updates[2].ms).toBeWithin(40_000, 41_000);
});

function sessionEndsInStall(forMs: number) {
  const setup = [
    { set: "peer", name: "external", to: { holdSeconds: 3 } },
    { set: "bgp", name: "bgp", to: { pools: ["lan"] } },
    podsOn(first),
    service(),
  ];
  const stall = { fault: "stall", component: "speaker", node: first, forMs };
  return after(setup, stall, /router the session of .* ended: (.*)/);
}

test("a BGP session outlives a main thread that is busy for a minute", async () => {
  expect(await sessionEndsInStall(60_000)).toEqual([]);
});

test("a main thread that stays stuck loses its BGP session within a minute and the hold time", async () => {
  const [end] = await sessionEndsInStall(70_000);
  expect(end.what).toBe("hold timer expired");
  expect(end.ms).toBeWithin(60_000, 63_000);
});
