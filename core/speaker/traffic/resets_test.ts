import { expect, test } from "bun:test";
import { parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { LonePart, netAdmin } from "../testing/mod.ts";
import { Resets } from "./resets.ts";

test.each([
  [100, [true, true, true, false]],
  [undefined, [true, false, false, false]],
])(
  "at a CPU limit of %p, a node has a round before a cut, in it, after it and once settled: %j",
  (cpuLimitMillicores, expected) => {
    const resets = new Resets();
    const part = new LonePart(resets, {
      settings: { nodeName: "node1", netAdmin, cpuLimitMillicores },
      config: { pools: [{ ranges: [prefixToRange(parsePrefix("10.0.1.0/24"))] }] },
      nodeFacts: [{ name: "node2", facts: { knowsRounds: true } }],
      paths: { links: () => [{ address: "10.0.1.1" }], gatewayTo: () => "10.0.0.2" },
    });
    const hasRound = (changes) => {
      part.tick(changes);
      return resets.kernel.tables
        .get("ip metallb_resets")
        .chains.get("round")
        .rules.join()
        .includes("dup to 10.0.0.2");
    };
    const steps = [
      { passingNodes: new Set(["node2"]), isSettled: true },
      { passingNodes: new Set(), isSettled: false, isCutOff: true },
      { isCutOff: false },
      { isSettled: true },
    ];
    expect(steps.map(hasRound)).toEqual(expected);
  },
);

function lone(resetDelayMs = 5_000) {
  const resets = new Resets();
  const part = new LonePart(resets, {
    settings: { nodeName: "node1", netAdmin: { ...netAdmin, resetDelayMs } },
    config: { pools: [{ ranges: [prefixToRange(parsePrefix("10.0.1.0/24"))] }] },
    passingNodes: new Set(),
    deadNodes: new Set(["node2"]),
    nodeFacts: [],
    paths: { links: () => [] },
  });
  return (steadyMs, isCutOff) => {
    part.tick({ now: { wallMs: 0, steadyMs }, isCutOff, settlingUntilMs: steadyMs + resetDelayMs });
    return resets.kernel.tables.get("ip metallb_resets");
  };
}

test.each([
  [false, 5_000, ""],
  [true, 5_000, " timeout 5000ms"],
  [true, 60_000, " timeout 15000ms"],
])("a node that is cut off (%p) delays resets without its speaker's help: %d ms", (isCutOff, ms, timeout) => {
  const [rule] = lone(ms)(0, isCutOff).chains.get("remember").rules;
  expect(rule).toContain(`add @recent { tcp sequence${timeout} }`);
});

test.each([
  [2_000, 7_000],
  [20_000, 40_000],
  [65_000, 95_000],
])("after a cut of %d ms, stray segments make their round at once until %d ms", (cutMs, untilMs) => {
  const tableAt = lone();
  for (const atMs of [0, 1_000]) tableAt(atMs, true);
  expect(tableAt(cutMs, false).sets.get("settling").elements.get("0")).toEqual({ untilMs });
});
