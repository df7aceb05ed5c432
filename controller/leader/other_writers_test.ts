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
  const runtime = { clock, log: keptLog(), signal: new AbortController().signal };
  const loop = new EventLoop(runtime, { loadBalancerClass: "" });
  const writers = new OtherWriters({
    ...runtime,
    loop,
    client: { list: async () => ({ items, resourceVersion: "1" }) },
  });
  loop.subscribe(
    ({ event }) => event.type === "otherWriter" && event.why && warnings.push(reasonText(event.why)),
  );
  const pool = configOf("IPAddressPool", "lan", { addresses: ["192.0.2.0/24"] });
  const cluster = new TestCluster(loop)
    .configure(pool, configOf("L2Advertisement", "l2", {}))
    .lead()
    .service("web");
  const view = loop.state.book.view("default/web");
  const overwrite = async (times: number) => {
    for (let count = 0; count < times; count++) {
      cluster.send({ type: "service", service: "default/web", view: { ...view, ingress: [] } });
      await writers.lookUp("default/web");
      cluster.send({ type: "service", service: "default/web", view });
    }
  };
  return { state: loop.state, clock, warnings, overwrite };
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
