import { afterEach, expect, mock, spyOn, test } from "bun:test";
import { announcement, configOf, speakerState } from "#core/cluster/testing/mod.ts";
import { TrafficHistory } from "#core/cluster/traffic_history.ts";
import { Observer } from "#core/incidents/mod.ts";
import { healthOf } from "#core/report/service_verdicts.ts";
import { resources } from "#k8s/mod.ts";
import { decode, incidentsFormat } from "../incidents/stored.ts";
import { runningController } from "../testing/running_controller.ts";
import { Admission } from "../webhooks/admission.ts";
import { leaderFeatures, replicaFeatures } from "./list.ts";

let running: Awaited<ReturnType<typeof runningController>>;
afterEach(async () => {
  mock.restore();
  await running.stop();
});

function planted(): never {
  throw new Error("a planted bug");
}
const stopped = () => running.loop.state.latest("ownFailures")?.stoppedFeatures.map(({ feature }) => feature);

/** Gives the test the context of the feature's latest run. */
function contextOf(feature) {
  const start = spyOn(feature, "start");
  return () => start.mock.lastCall[0];
}

test("an exception in the incidents' timer stops only that feature, and that time counts as not observed", async () => {
  running = await runningController();
  const { clock, client, addService, metrics, published } = running;
  await clock.advance(60_000);
  const failedAt = clock.now();
  const observe = spyOn(Observer.prototype, "observe").mockImplementation(planted);
  await clock.advance(45_000);
  expect(stopped()).toEqual(["incidents"]);
  expect(await addService("web")).toBe("192.0.2.1");
  expect(await metrics()).toContain('metallb_feature_stopped{feature="incidents"} 1');
  expect((await published()).stoppedFeatures).toMatchObject([
    { feature: "incidents", error: "a planted bug" },
  ]);
  observe.mockRestore();
  const fixedAt = clock.now();
  await clock.advance(120_000);
  expect(await metrics()).toContain('metallb_feature_stopped{feature="incidents"} 0');
  expect(await metrics()).toMatch(/metallb_feature_failures_total{feature="incidents"} [45]/);
  const [after, before] = decode((await incidentsFormat.read(client, "metallb-system")).text).observed;
  expect(before.endedAt).toBeWithin(failedAt - 5_000, failedAt + 1);
  expect(after.startedAt).toBeGreaterThan(fixedAt);
});

test("a Service gets its address while no optional feature can start", async () => {
  const all = { ...replicaFeatures, ...leaderFeatures };
  for (const feature of Object.values(all)) spyOn(feature, "start").mockImplementation(planted);
  running = await runningController({
    marksDeadPods: true,
    appliesHelmValues: true,
    notificationUrlFile: "url",
  });
  expect(await running.addService("web")).toBe("192.0.2.1");
  expect(Object.keys(all).filter((name) => !stopped().includes(name))).toEqual([
    "shadow",
    "admission-warnings",
    "webhook-certificate",
  ]);
  const metrics = await running.metrics();
  expect(metrics).toContain('metallb_feature_stopped{feature="metrics"} 1');
  expect(metrics).not.toMatch(/^metallb_allocator_holding_bool /m);
});

test.each([
  ["a timer", ({ clock }) => clock.after(0, planted)],
  ["a promise", ({ spawn }) => spawn(Promise.resolve().then(planted))],
  ["a listener of the loop", ({ loop }) => loop.subscribe(planted)],
  [
    "a handler of a shared informer",
    ({ caches }) => caches.services.subscribe({ changed: planted, removed() {} }),
  ],
])("an exception in %s stops the feature, whose next run catches up", async (_, plant) => {
  const context = contextOf(leaderFeatures["pool-status"]);
  running = await runningController();
  const assigned = () => running.client.all(resources.ipAddressPools)[0].status.assignedIPv4;
  plant(context());
  expect(await running.addService("web")).toBe("192.0.2.1");
  await running.clock.advance(1_500);
  expect([stopped(), assigned()]).toEqual([["pool-status"], 0]);
  await running.clock.advance(2_000);
  expect([stopped(), assigned()]).toEqual([[], 1]);
  await running.addService("other");
  expect(stopped()).toEqual([]);
});

test("while the speakers are not polled, nothing shows as announced and no report is published", async () => {
  const context = contextOf(replicaFeatures["speaker-polls"]);
  running = await runningController();
  const { loop, clock, addService, published } = running;
  const announcements = [announcement(await addService("web"))];
  loop.send({ type: "speakerPod", pod: "one", view: { name: "one", nodeName: "node1", ready: true } });
  loop.send({ type: "speakerState", pod: "one", state: speakerState({ node: "node1", announcements }) });
  await clock.advance(2_000);
  expect([healthOf(loop.state, "default/web"), Object.keys((await published()).speakers)]).toEqual([
    "announced",
    ["one"],
  ]);
  context().spawn(Promise.resolve().then(planted));
  await clock.advance(1_500);
  expect(healthOf(loop.state, "default/web")).toBe("down");
  expect(await published()).toMatchObject({ stoppedFeatures: [{ feature: "speaker-polls" }] });
  expect((await published()).speakers).toEqual({});
});

test("an exception while a speaker's report is stored stops the polls, and not allocation", async () => {
  running = await runningController();
  const { loop, clock, addService } = running;
  const announcements = [announcement(await addService("web"))];
  const report = { type: "speakerState", pod: "one", state: speakerState({ node: "node1", announcements }) };
  loop.send({ type: "speakerPod", pod: "one", view: { name: "one", nodeName: "node1", ready: true } });
  loop.send(report);
  spyOn(TrafficHistory.prototype, "add").mockImplementationOnce(planted);
  loop.send({ ...report, state: { ...report.state, version: 2 } });
  expect([stopped(), healthOf(loop.state, "default/web")]).toEqual([["speaker-polls"], "down"]);
  expect(await addService("other")).toBe("192.0.2.2");
  await clock.advance(2_000);
  loop.send(report);
  expect([stopped(), healthOf(loop.state, "default/web")]).toEqual([[], "announced"]);
});

test("a write is admitted without warnings if predicting its effects throws", async () => {
  const context = contextOf(replicaFeatures.metrics);
  running = await runningController();
  const { features, loop, clock } = context();
  features.start({ "admission-warnings": { start() {} } }, context());
  const admission = new Admission(loop.state, "metallb-system", clock, (warn) =>
    features.call("admission-warnings", warn),
  );
  const review = (range: string) =>
    admission.review({
      ...{ operation: "CREATE", kind: "IPAddressPool", namespace: "metallb-system", name: "new" },
      object: configOf("IPAddressPool", "new", { addresses: [range] }),
    });
  spyOn(loop.state, "after").mockImplementation(planted);
  expect([review("198.51.100.0/28"), stopped()]).toEqual([
    { issues: [], warnings: [] },
    ["admission-warnings"],
  ]);
  expect(review("192.0.2.0/28").issues).toHaveLength(1);
});
