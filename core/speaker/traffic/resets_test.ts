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

test.each([
  [{ isCutOff: false, resetDelayMs: 5_000 }, ""],
  [{ isCutOff: true, resetDelayMs: 5_000 }, " timeout 5000ms"],
  [{ isCutOff: true, resetDelayMs: 60_000 }, " timeout 15000ms"],
])(
  "a node that is cut off delays resets without its speaker's help: %j",
  ({ isCutOff, resetDelayMs }, timeout) => {
    const resets = new Resets();
    new LonePart(resets, {
      settings: { nodeName: "node1", netAdmin: { ...netAdmin, resetDelayMs } },
      config: { pools: [{ ranges: [prefixToRange(parsePrefix("10.0.1.0/24"))] }] },
      nodeFacts: [],
      paths: { links: () => [] },
    }).tick({ passingNodes: new Set(), deadNodes: new Set(["node2"]), isCutOff });
    const [rule] = resets.kernel.tables.get("ip metallb_resets").chains.get("remember").rules;
    expect(rule).toContain(`add @recent { tcp sequence${timeout} }`);
  },
);
