import { expect, test } from "bun:test";
import { announcement, configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { needsAttention, problems } from "./views.ts";

const stopped = (feature: string, since = 0) => ({ feature, error: "a planted bug", since, failures: 1 });

function announcing() {
  return new TestCluster()
    .configure(
      configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] }),
      configOf("L2Advertisement", "lan", {}),
    )
    .lead()
    .service("web")
    .speaker("node1", { announcements: [announcement("192.0.2.1")] });
}
const found = ({ state }: TestCluster) => problems(state).map(({ code, why }) => [code, why?.params]);

test("a feature that has stopped on several nodes is one problem, until it runs again", () => {
  const cluster = announcing()
    .speaker("node3", { stoppedFeatures: [stopped("egress", 5)] })
    .speaker("node2", { stoppedFeatures: [stopped("egress", 9)] });
  expect(problems(cluster.state)).toMatchObject([
    {
      code: "feature.stopped-in-speaker",
      subject: "egress",
      nodes: ["node2", "node3"],
      text: "a planted bug",
      since: 5,
    },
  ]);
  expect(found(cluster.speaker("node2").speaker("node3"))).toEqual([]);
});

test("a standby names its own stopped features and those of the leader", () => {
  const cluster = announcing()
    .send({ type: "ownFailures", pod: "standby", stoppedFeatures: [stopped("history")] })
    .send({ type: "leaderFailures", failures: { pod: "leader", stoppedFeatures: [stopped("events")] } });
  expect(found(cluster)).toEqual([
    ["feature.stopped-in-controller", { feature: "history", pod: "standby" }],
    ["feature.stopped-in-controller", { feature: "events", pod: "leader" }],
  ]);
});

test("the stopped polls explain why the speakers are silent", () => {
  const cluster = announcing()
    .send({ type: "ownFailures", pod: "leader", stoppedFeatures: [stopped("speaker-polls")] })
    .silence("node1")
    .pass(60_000);
  expect(found(cluster)).toEqual([["feature.polls-stopped", { feature: "speaker-polls", pod: "leader" }]]);
});

test("a skipped Service's problem says who skips it", () => {
  const skipped = { service: "default/web", error: "a planted bug" };
  const cluster = announcing()
    .speaker("node2", { skippedServices: [skipped] })
    .speaker("node3", { skippedServices: [{ ...skipped, feature: "egress" }] });
  cluster.state.skipped.add("allocation", "default/mail", new Error("a planted bug"));
  expect(found(cluster)).toEqual([
    ["service.skipped-by-controller", { service: "default/mail" }],
    ["service.skipped-by-speaker", { service: "default/web", nodes: "node2" }],
    ["service.skipped-by-feature", { service: "default/web", nodes: "node3", feature: "egress" }],
  ]);
});

test("each of many stopped features is named", () => {
  const names = ["dhcp", "egress", "events", "forwarding", "kernel"];
  const { state } = announcing().speaker("node2", { stoppedFeatures: names.map((name) => stopped(name)) });
  expect(problems(state).map(({ subject }) => subject)).toEqual(names);
});

test.each([
  ["ports", "service.port-limit"],
  ["endpoints", "service.endpoint-limit"],
])("a Service with too many %s is reported once, as a limit and not as a bug", (measure, code) => {
  const params = { service: "default/web", size: 6_000, serviceMax: 5_000, totalMax: 15_000 };
  const report = { oversizedServices: [{ ...params, measure }] };
  expect(found(announcing().speaker("node2", report).speaker("node3", report))).toEqual([[code, params]]);
});

test("a feature that is slow on several nodes is one problem, which does not change the exit code", () => {
  const cluster = announcing()
    .speaker("node3", { slowFeatures: [{ feature: "egress", cpuMs: 1_200, since: 5 }] })
    .speaker("node2", { slowFeatures: [{ feature: "egress", cpuMs: 7_480, since: 9 }] });
  expect(found(cluster)).toEqual([
    ["feature.slow-in-speaker", { feature: "egress", nodes: "node2, node3", seconds: "7.5" }],
  ]);
  expect(problems(cluster.state).some(needsAttention)).toBe(false);
  expect(found(cluster.speaker("node2").speaker("node3"))).toEqual([]);
});

test("the limit of serve-from is reported with the node that has reached it", () => {
  const cluster = announcing().speaker("node2", { servicesBeyondBucketLimit: ["default/web"] });
  expect(found(cluster)).toEqual([
    ["service.serve-from-limit", { service: "default/web", nodes: "node2", limit: 32 }],
  ]);
});
