/** What rules 5 and 6 do not count against the product, and the similar cases that they do count. */
import { describe, expect, test } from "bun:test";
import { shapes } from "../network/shapes.ts";
import { isNoWorse } from "./compared_rule.ts";
import { loadStays } from "./load_rules.ts";
import { requestEveryMs } from "./site.ts";
import { servicesOf } from "./workload.ts";

const shape = shapes.flat;
const services = servicesOf(shape);

describe("rule 6, when 20 connections break that safe mode keeps", () => {
  /** All requests to one Service fail from the start of the fault until `outageMs`. */
  function harmOf(outageMs: number, brokenAtMs?: number) {
    const requests = Array.from({ length: outageMs / requestEveryMs }, (_, at) => at * requestEveryMs);
    const connections = brokenAtMs === undefined ? [] : Array(20).fill(brokenAtMs);
    const unharmed = services.map(({ name }) => [name, { requests: [], connections: [], nodes: [] }]);
    return { ...Object.fromEntries(unharmed), local: { requests, connections, nodes: [] } };
  }
  const round = { faults: [], hasFullNodes: false };

  test("allows the move after the failover delay that ends the outage sooner", () => {
    expect(isNoWorse(shape, round, "default", harmOf(5_600, 5_700), harmOf(8_000))).toEqual([]);
  });

  test.each([
    ["a move before the delay has passed", "default", harmOf(4_000, 4_100), harmOf(8_000)],
    ["a move that ends the outage no sooner", "default", harmOf(5_600, 5_700), harmOf(5_600)],
    ["a break long after the outage", "default", harmOf(5_600, 20_000), harmOf(8_000)],
    ["the same move with the recommended settings", "recommended", harmOf(5_600, 5_700), harmOf(8_000)],
  ])("counts %s", (_, settings, usual, safe) => {
    expect(isNoWorse(shape, round, settings, usual, safe)).toEqual([
      "rule 6: local lost 20 connections, and 0 in safe mode",
    ]);
  });
});

describe("rule 5, when the loaded address moves", () => {
  /** Each visit names the address's node, and then the nodes that are NotReady at its arrival. */
  function violationsOf(name: string, ...visits: string[][]): string[] {
    const load = { service: services.find((each) => each.name === name) };
    const placements = visits.map(([node, ...notReady], at) => ({ at, nodes: { [name]: node }, notReady }));
    return loadStays({ load }, { placements, changes: [] });
  }

  test("allows a Local address to leave a NotReady node, and to return", () => {
    expect(violationsOf("local", ["node1"], ["node2", "node1"], ["node1"])).toEqual([]);
  });

  test.each([
    ["a move from a ready node", "local", [["node1"], ["node2", "node3"]]],
    ["a further move", "local", [["node1"], ["node2", "node1"], ["node3", "node1"]]],
    ["a Cluster address, which needs no Pod on its node", "cluster", [["node1"], ["node2", "node1"]]],
  ])("counts %s", (_, name, visits) => {
    expect(violationsOf(name, ...visits)).toHaveLength(1);
  });
});
