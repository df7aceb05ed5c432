import { expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { NodeDeaths } from "./mod.ts";

const dead = { state: "dead", isNodeDead: true };
const alive = { state: "alive" };
const pod = { uid: "web", isReady: true };
const choices = [
  { pod, waitsForResetDelay: false },
  { pod: { uid: "vpn", isReady: true }, waitsForResetDelay: true },
];

/** What the speakers a and b say of c. */
function said(byA: object, byB = byA, more = {}) {
  return new TestCluster()
    .speaker("c", { members: [{ node: "c", ...alive }], ...more })
    .speaker("a", { members: [{ node: "c", ...byA }], ...more })
    .speaker("b", { members: [{ node: "c", ...byB }], ...more }).state;
}
const setSafeMode = (state, isOn: boolean) => state.apply({ type: "safeMode", isOn }, state.now);
const deathAt = (now: number, more = {}) => new NodeDeaths().follow(said(dead, dead, more), now).begun[0];

test.each([
  [undefined, 6_000],
  [{ resetDelayMs: 9_000 }, 10_000],
])("a Pod that waits is marked after the speakers' reset delay: %j", (netAdmin, at) => {
  const death = deathAt(1_000, { netAdmin });
  expect(death.podsDue(choices, false, at - 1)).toEqual([pod]);
  expect(death.podsDue(choices, false, at)).toHaveLength(2);
  expect(death.podsDue(choices, true, at)).toEqual([]);
  death.checkKubelet([], "");
  death.checkKubelet([], "");
  expect(death.nextCheckAt(at - 500, at - 400)).toBe(at);
  expect(death.nextCheckAt(at, at)).toBe(at + 2_000);
});

test("each fault has its own reset delay", () => {
  const deaths = new NodeDeaths();
  deaths.follow(said(dead), 0);
  expect(deaths.follow(said(dead), 1_000).begun).toEqual([]);
  expect(deaths.follow(said(alive), 3_000).ended).toEqual(new Set("c"));
  expect(deaths.follow(said(dead), 4_000).begun[0].podsDue(choices, false, 7_000)).toEqual([pod]);
});

test.each([
  ["comes off when the speaker is back", said(alive), 5_000, 1],
  ["stays while the node is dead", said(dead), 5_000, 0],
  ["stays while one speaker finds the node dead", said(alive, dead), 5_000, 0],
  ["stays while the node boots", said({ state: "dead" }), 5_000, 0],
  ["stays without reports", new TestCluster().state, 5_000, 0],
  ["stays when Kubernetes may have given the node up", said(alive), 24_000, 0],
])("a mark %s", (_, state, now, count) => {
  const death = deathAt(0);
  const mark = { pod, resourceVersion: "2" };
  death.recordWrite(mark);
  expect(death.writesToUndo(state, now)).toHaveLength(count);
  death.forget(mark);
  expect(death.writesToUndo(state, now)).toEqual([]);
});

test("a kubelet lives if it renews its Lease or undoes a mark", () => {
  const renewing = deathAt(0);
  expect(["1", "1", "2"].map((renewal) => renewing.checkKubelet([pod], renewal))).toEqual([
    "unreachable",
    "unreachable",
    "kubelet-lives",
  ]);
  const undoing = deathAt(0);
  undoing.recordWrite({ pod, resourceVersion: "2" });
  expect(undoing.checkKubelet([pod], "1")).toBe("kubelet-lives");
});

test.each([
  [599_000, 0],
  [600_000, 1],
])("a distrusted node that dies after %d ms gets %d marks", (now, count) => {
  const deaths = new NodeDeaths();
  deaths.distrust("c", 0);
  expect(deaths.follow(said(dead), now).begun[0].podsDue(choices, false, now)).toHaveLength(count);
});

test("marks wait 5 s after a fault of the network", () => {
  const deaths = new NodeDeaths();
  expect(deaths.follow(said(dead, { ...dead, node: "a" }), 0).begun).toEqual([]);
  expect(deaths.follow(said(dead), 3_000).begun[0].terms.startsAt).toBe(8_000);
});

test("safe mode ends a death, and a node that is still dead afterwards has a new one", () => {
  const [deaths, state] = [new NodeDeaths(), said(dead)];
  deaths.follow(state, 0);
  setSafeMode(state, true);
  expect(deaths.follow(state, 1_000)).toEqual({ begun: [], ended: new Set("c") });
  setSafeMode(state, false);
  expect(deaths.follow(state, 2_000).begun).toMatchObject([{ node: "c" }]);
});

test.each([
  ["comes off although the node is dead", { name: "c", labels: {} }, 1],
  [
    "stays if Kubernetes has declared the node unreachable",
    { name: "c", labels: {}, isUnreachable: true },
    0,
  ],
  ["stays if the Node was deleted", undefined, 0],
])("in safe mode, a mark %s", (_, view, count) => {
  const [death, state] = [deathAt(0), said(dead)];
  death.recordWrite({ pod, resourceVersion: "2" });
  state.apply({ type: "node", name: "c", view }, state.now);
  setSafeMode(state, true);
  expect(death.writesToUndo(state, 30_000)).toHaveLength(count);
});
