import { expect, test } from "bun:test";
import { configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import { findingsOf } from "#core/report/mod.ts";
import { keptLog, ManualClock } from "#k8s/testing/mod.ts";
import { EventLoop } from "../event_loop.ts";
import { OtherWriters } from "./other_writers.ts";

const fieldsV1 = { "f:status": { "f:loadBalancer": { "f:ingress": {} } } };

function start(...ingressOwners: string[]) {
  const clock = new ManualClock();
  const warnings: string[] = [];
  const managedFields = [
    { manager: "helm", fieldsV1: { "f:spec": {} } },
    ...ingressOwners.map((manager) => ({ manager, fieldsV1 })),
  ];
  const items = [{ apiVersion: "v1", kind: "Service", metadata: { name: "web", managedFields } }];
  const runtime = { spawn() {}, clock, log: keptLog(), signal: new AbortController().signal };
  const loop = new EventLoop(runtime, { loadBalancerClass: "" });
  const resumed: string[] = [];
  const client = { list: async () => ({ items, resourceVersion: "1" }) };
  const writers = new OtherWriters({ ...runtime, loop, client }, (service) => resumed.push(service));
  loop.subscribe(
    ({ event }) => event.type === "otherWriter" && event.why && warnings.push(reasonText(event.why)),
  );
  const pool = configOf("IPAddressPool", "lan", { addresses: ["192.0.2.0/24"] });
  const cluster = new TestCluster(loop)
    .configure(pool, configOf("L2Advertisement", "l2", {}))
    .lead()
    .service("web");
  const view = loop.state.allocations.view("default/web");
  const overwrite = async (times: number, change = { ingress: [] }) => {
    for (let count = 0; count < times; count++) {
      cluster.send({ type: "service", service: "default/web", view: { ...view, ...change } });
      await writers.lookUp("default/web");
      cluster.send({ type: "service", service: "default/web", view });
    }
  };
  return { state: loop.state, clock, warnings, overwrite, writers, resumed, loop };
}

test("the third overwrite is reported, then every five minutes, until ten minutes pass without one", async () => {
  const { state, clock, warnings, overwrite } = start("k3s");
  await overwrite(2);
  expect(findingsOf(state)).toEqual([]);
  await overwrite(5);
  expect(warnings).toEqual([expect.stringMatching(/field manager "k3s".*--disable=servicelb/)]);
  await clock.advance(300_000);
  await overwrite(2);
  expect(warnings).toHaveLength(2);
  await clock.advance(599_000);
  expect(findingsOf(state)).toMatchObject([{ kind: "Service", name: "default/web" }]);
  await clock.advance(1_000);
  expect(findingsOf(state)).toEqual([]);
});

test("a program that only clears the status is reported without a name", async () => {
  const { warnings, overwrite } = start();
  await overwrite(3);
  expect(warnings).toEqual([expect.stringContaining("audit log")]);
});

test("the controller's own writes are not reported", async () => {
  const { warnings, overwrite } = start("metallb-controller");
  await overwrite(9);
  expect(warnings).toEqual([]);
});

test("an annotation that is removed again and again is written after longer and longer pauses", async () => {
  const { clock, warnings, overwrite, writers, resumed } = start();
  const stripped = { annotations: {} };
  await overwrite(2, stripped);
  expect(writers.isPaused("default/web")).toBe(false);
  for (const pauseMs of [2_000, 4_000, 8_000]) {
    await overwrite(1, stripped);
    await clock.advance(pauseMs - 1);
    expect(writers.isPaused("default/web")).toBe(true);
    await clock.advance(1);
    expect(resumed.splice(0)).toEqual(["default/web"]);
  }
  expect(warnings).toEqual([
    expect.stringMatching(/ip-allocated-from-pool.*helm|helm.*ip-allocated-from-pool/),
  ]);
});

test("a wrong status is corrected during such a pause", async () => {
  const { overwrite, writers, loop } = start();
  await overwrite(3, { annotations: {} });
  const view = { ...loop.state.allocations.view("default/web"), ingress: [] };
  loop.send({ type: "service", service: "default/web", view });
  expect(writers.isPaused("default/web")).toBe(false);
});
