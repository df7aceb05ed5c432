// @lane background
/** Who answers a client while a VPN's route hides the LAN from a node. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { limitMs } from "./sim_command.ts";
import { startTracer } from "./tracer.ts";

setDefaultTimeout(limitMs);
const trace = startTracer();
const services = ["web", "dns", "mail", "git"];
const vpn = (node: string, forMs: number) => ({ atMs: 0, fault: "vpn-route", node, forMs });

/** Returns the different answers for any address between two seconds. The simulator itself judges the recovery. */
async function play(nodes: number, ...actions: object[]) {
  const setup = [
    { set: "pool", name: "lan", to: { first: 1, last: services.length } },
    { set: "l2", name: "l2", to: { pools: ["lan"] } },
    ...services.flatMap((name) => [
      { set: "endpoints", name, to: { nodes: ["node1", "node2"] } },
      { set: "service", name, to: { families: ["IPv4", "IPv6"], port: 80 } },
    ]),
  ];
  const output = await trace({ seed: 1, nodes, controllers: 1, restMs: 0, setup, episodes: [actions] });
  const began = Number.parseFloat(/^.* operator \{"atMs"/m.exec(output)[0]);
  const changes = Array.from(output.matchAll(/^.* client (\S+) is at (.*)/gm), ([line, address, at]) => ({
    second: Number.parseFloat(line) - began,
    address,
    at,
  }));
  return (from: number, to: number): string[] => {
    const before = new Map(
      changes.filter(({ second }) => second <= from).map(({ address, at }) => [address, at]),
    );
    const during = changes.filter(({ second }) => second > from && second < to).map(({ at }) => at);
    return [...new Set([...before.values(), ...during])].sort();
  };
}

test("of three nodes the hidden one gives way, and no address lacks an answer when it is back", async () => {
  const answers = await play(3, vpn("node1", 80_000));
  expect(answers(10, 80)).toEqual(["node2", "node3"]);
  expect(answers(0, 100)).not.toContain("no node");
});

test.each([
  ["node1", "node2"],
  ["node2", "node1"],
])("of two nodes the hidden %s gives way, except while %s is off", async (hidden, node) => {
  const answers = await play(2, vpn(hidden, 90_000), { atMs: 30_000, fault: "reboot", node, forMs: 10_000 });
  expect(answers(10, 30)).toEqual([node]);
  expect(answers(32, 40)).toEqual([hidden]);
  expect(answers(65, 90)).toEqual([node]);
});

test("the working one of two nodes has the addresses again after a pause", async () => {
  const answers = await play(2, vpn("node2", 50_000), {
    atMs: 20_000,
    fault: "freeze",
    node: "node1",
    forMs: 3_000,
  });
  expect(answers(32, 50)).toEqual(["node1"]);
});

test("if both nodes are hidden, one answers", async () => {
  const answers = await play(2, vpn("node1", 40_000), vpn("node2", 40_000));
  expect(answers(10, 40)).toEqual(["node2"]);
  expect(answers(0, 40)).not.toContain("no node");
});
