import { expect, test } from "bun:test";
import { parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { LonePart, netAdmin } from "../testing/mod.ts";

const beforeCut = { forwardingNodes: new Set(["node2"]), isHoldDownOver: true, deadNodes: new Set() };
const inCut = { isHoldDownOver: false, isIsolated: true };

/** What makes the round after each step. */
function onRound(...steps) {
  const part = new LonePart("delayed-resets", {
    settings: { nodeName: "node1", netAdmin },
    config: { pools: [{ ranges: [prefixToRange(parsePrefix("10.0.1.0/24"))] }] },
    nodeFacts: [{ name: "node2", facts: {} }],
    paths: { links: () => [{ address: "10.0.1.1" }], gatewayTo: () => "10.0.0.2" },
  });
  return steps.map((changes) => {
    part.tick(changes);
    const rule = part.instance.kernel.tables.get("ip metallb_resets").chains.get("round").rules.at(-1);
    if (!rule.includes("dup to 10.0.0.2")) return "nothing";
    return rule.endsWith("drop") ? "segment" : "copy";
  });
}

test("a node that is cut off keeps its round until the cluster has settled", () => {
  const later = [{ forwardingNodes: new Set() }, { isIsolated: false }, { isHoldDownOver: true }];
  expect(onRound(beforeCut, inCut, ...later)).toEqual(["segment", "segment", "copy", "segment", "nothing"]);
});

test("a node that had lost its round before the cut takes the first new one", () => {
  const back = { isIsolated: false, forwardingNodes: new Set(["node2"]) };
  expect(onRound({ ...beforeCut, ...inCut, forwardingNodes: new Set() }, back)).toEqual([
    "nothing",
    "segment",
  ]);
});

function lone(resetDelayMs = 5_000) {
  const part = new LonePart("delayed-resets", {
    settings: { nodeName: "node1", netAdmin: { ...netAdmin, resetDelayMs } },
    config: { pools: [{ ranges: [prefixToRange(parsePrefix("10.0.1.0/24"))] }] },
    forwardingNodes: new Set(),
    deadNodes: new Set(["node2"]),
    nodeFacts: [],
    paths: { links: () => [] },
  });
  return (steadyMs, isIsolated) => {
    part.tick({ now: { wallMs: 0, steadyMs }, isIsolated, holdDownUntilMs: steadyMs + resetDelayMs });
    return part.instance.kernel.tables.get("ip metallb_resets");
  };
}

test.each([
  [false, 5_000, ""],
  [true, 5_000, " timeout 5000ms"],
  [true, 60_000, " timeout 15000ms"],
])(
  "a node that is cut off (%p) delays resets without its speaker's help: %d ms",
  (isIsolated, ms, timeout) => {
    const [rule] = lone(ms)(0, isIsolated).chains.get("remember").rules;
    expect(rule).toContain(`add @recent { tcp sequence${timeout} }`);
  },
);

test.each([
  [2_000, 7_000],
  [20_000, 40_000],
  [65_000, 95_000],
])("after a cut of %d ms, stray segments make their round at once until %d ms", (cutMs, untilMs) => {
  const tableAt = lone();
  for (const atMs of [0, 1_000]) tableAt(atMs, true);
  expect(tableAt(cutMs, false).sets.get("settling").elements.get("0")).toEqual({ untilMs });
});

test("the delay of resets follows a CPU limit that changes", () => {
  const part = new LonePart("delayed-resets", {
    ...beforeCut,
    settings: { nodeName: "node1", netAdmin },
    config: { pools: [{ ranges: [prefixToRange(parsePrefix("10.0.1.0/24"))] }] },
    nodeFacts: [],
    paths: { links: () => [] },
  });
  const isLonger = [undefined, 100, 1_000].map((millicores) => {
    part.play({ type: "cpu-limit", millicores });
    part.tick({});
    return part.instance.kernel.tables
      .get("ip metallb_resets")
      .chains.get("remember")
      .rules[0].includes("15000ms");
  });
  expect(isLonger).toEqual([false, true, false]);
});
