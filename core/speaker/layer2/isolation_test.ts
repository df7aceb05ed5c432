import { expect, test } from "bun:test";
import { encodeSpeakerFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { annotated, none, pools } from "#core/config/testing/mod.ts";
import { testSpeaker } from "../testing/mod.ts";

const { config } = parseConfig({ ...none, pools, l2Advertisements: [annotated("L2Advertisement", {}, {})] });
const macs = ["02:00:00:00:00:02"];

test("a node that hears no heartbeat and no gateway gives way without waiting for memberlist", () => {
  const speaker = testSpeaker({ hasDataPlane: true });
  const play = (steadyMs, ...events) =>
    [...events, { type: "tick" }]
      .flatMap((event) => speaker.apply(event, { wallMs: 1e9 + steadyMs, steadyMs }))
      .filter((action) => action.do === "set-isolation")
      .map(({ isolation }) => isolation);
  const eth0 = { name: "eth0", index: 2, isUp: true, hasCarrier: true, addresses: ["192.168.1.11"] };
  const facts = encodeSpeakerFacts({ interfaces: [], macs, stableSince: 1, flaps: 0, isAnswering: true });
  play(
    0,
    { type: "config", config },
    { type: "interfaces", interfaces: [eth0] },
    { type: "pods", pods: [{ nodeName: "node2", podIP: "192.168.1.12", ready: true }] },
    { type: "member", node: "node2", state: "alive", lastHeardAt: 0, at: 0 },
    { type: "facts", node: "node2", facts },
    { type: "synced" },
    { type: "ring-ready" },
  );
  expect(play(1_000, { type: "isolated", isIsolated: true })).toEqual([]);
  expect(play(1_500)).toEqual([{ macs, reachesGateway: false, takeoverDelayMs: 0 }]);
  expect(play(9_000, { type: "isolated", isIsolated: false })).toEqual([undefined]);
});
