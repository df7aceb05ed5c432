/** What a change costs a controller with an open console, counted in recomputed rows and values. */
import { beforeAll, expect, test } from "bun:test";
import { announcement, configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { networkMap, overview } from "#core/report/mod.ts";
import { countWork } from "#core/table/testing/mod.ts";
import { Observer } from "./observer.ts";

function costsAmong(count: number) {
  const cluster = new TestCluster()
    .configure(
      configOf("IPAddressPool", "lan", { addresses: ["10.0.0.0/16"] }),
      configOf("L2Advertisement", "lan", {}),
    )
    .lead();
  const { state } = cluster;
  const proofs = Array.from({ length: count }, (_, at) => {
    const service = `default/s${at}`;
    const [address] = cluster.service(`s${at}`).state.groups.addressesOf(service);
    return { service, address, result: "answers", isOnLink: true, since: 0, at: 0 };
  });
  const announcements = proofs.map(({ address }) => announcement(address));
  const report = (more: object) => cluster.speaker("node1", { announcements, proofs, ...more });
  const observer = new Observer();
  const costOf = (change: (turn: number) => unknown, turns = 1) =>
    countWork(() => {
      for (let turn = 1; turn <= turns; turn++) {
        change(turn);
        observer.observe(state, state.now.wallMs);
        overview(state);
        networkMap(state);
      }
    });
  costOf(() => report({}).pass(10_000), 3);
  const answering = () => overview(state).services.answering;
  expect(answering()).toBe(count);
  const costs = {
    foreign: costOf(() => cluster.service("other", { type: "ClusterIP" })),
    rest: costOf(
      (at) => report({ version: at, proofs: proofs.with(0, { ...proofs[0], at }) }).pass(5_000),
      12,
    ),
    label: costOf(() =>
      cluster.service("s1", { ...state.allocations.view("default/s1"), labels: { a: "b" } }),
    ),
    noPods: costOf(() => {
      cluster.service("s0", state.allocations.view("default/s0"), []);
      report({ announcements: announcements.slice(1), proofs: proofs.slice(1) }).pass(5_000);
    }, 3),
  };
  expect(answering()).toBe(count - 1);
  expect(observer.record.outages).toMatchObject([{ service: "default/s0" }]);
  return costs;
}

let few: ReturnType<typeof costsAmong>;
beforeAll(() => {
  few = costsAmong(100);
});

test("one changed Service costs as much among 10,000 as among 100", () => {
  expect(few.label.rows).toBeWithin(1, 20);
  expect(costsAmong(10_000)).toEqual(few);
});

test("a Service of another type costs nothing, and a minute at rest no row", () => {
  expect(few).toMatchObject({ foreign: { rows: 0, values: 0 }, rest: { rows: 0 } });
});
