import { expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { parsePublishedReports, publishedEvent, publishedReports } from "./published_reports.ts";

test("reports that are too long even when compressed are cut, and a silent speaker stays", () => {
  const cluster = new TestCluster();
  for (let node = 0; node < 100; node++) {
    const hashes = Array.from({ length: 100 }, (_, index) => Bun.SHA256.hash(`${node}/${index}`, "hex"));
    cluster.speaker(`node${node}`, { gateways: hashes });
  }
  const text = publishedReports(cluster.silence("node99").state, "controller-1");
  const pods = Object.keys(parsePublishedReports(text)?.speakers ?? {});
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(200_000);
  expect(pods.length).toBeWithin(30, 100);
  expect(pods).toContain("speaker-node99");
});

test("the evidence of a death is published once, and for each speaker that acts on its own", () => {
  const lost = { node: "node9", address: "node9", state: "dead", since: 0 } as const;
  const members = [{ ...lost, isNodeDead: true } as const];
  const cluster = new TestCluster()
    .speaker("node1", { members: [lost] })
    .speaker("node2", { members })
    .speaker("node3", { members })
    .speaker("node4", { members, netAdmin: { keepConnectionsMs: 0, avoidsDeadNodes: true } })
    .speaker("node9")
    .silence("node9");
  const { speakers } = parsePublishedReports(publishedReports(cluster.state, "controller-1"));
  const published = [1, 2, 3, 4].map((number) => speakers[`speaker-node${number}`].state.members);
  expect(published).toEqual([[], members, [], members]);
});

test("of egress, counts that change at rest and new faults are not published", () => {
  const cluster = new TestCluster();
  const entry = { service: "default/mail", address: "192.0.2.1", pods: 1 };
  const published = (more: object) => {
    cluster.speaker("node1", { egress: [{ ...entry, ...more }] });
    const { speakers } = parsePublishedReports(publishedReports(cluster.state, "controller-1"));
    return speakers["speaker-node1"].state.egress;
  };
  expect(published({ flows: 70, answered: 60 })).toEqual([{ ...entry, flows: 1, answered: 1 }]);
  expect(published({ flows: 70, answered: 0 })).toEqual([{ ...entry, flows: 0, answered: 0 }]);
  cluster.pass(45_000);
  expect(published({ flows: 80, answered: 0 })).toEqual([{ ...entry, flows: 3, answered: 0 }]);
  const why = { code: "egress.bypassed", params: { service: entry.service, node: "node1" } };
  expect(published({ pods: 0, why })).toEqual([]);
  cluster.pass(45_000);
  expect(published({ pods: 0, why })).toMatchObject([{ why }]);
});

test.each([undefined, "", "{", "{}", "H4sI"])("the annotation %p holds no reports", (text) =>
  expect(parsePublishedReports(text)).toBeUndefined(),
);

test("a speaker that is cut off can be recognised from the published reports", () => {
  const dead = (...nodes) => nodes.map((node) => ({ node, address: "", state: "dead", since: 0 }));
  const cluster = new TestCluster();
  const lost = { node1: dead("node3"), node2: dead("node3"), node3: dead("node1", "node2") };
  for (const [node, members] of Object.entries(lost)) cluster.speaker(node, { members });
  const { speakers } = parsePublishedReports(publishedReports(cluster.state, "controller-1"));
  for (const [node, members] of Object.entries(lost))
    expect(speakers[`speaker-${node}`].state.members).toEqual(members);
});

test.each([
  ["quay.io/metallb/speaker:v0.16.1", []],
  ["localhost/metallb-ts:0.7.0", ["speaker-a"]],
])("a speaker that has never answered counts as failed unless it is MetalLB's: %s", (image, failed) => {
  const pod = "speaker-a";
  const view = { name: pod, nodeName: "a", podIP: "a", ready: true, container: { image } };
  const cluster = new TestCluster().node("a").send({ type: "speakerPod", pod, view });
  const { state } = cluster.silence("a").pass(120_000);
  expect(Object.keys(parsePublishedReports(publishedReports(state, "controller-1")).speakers)).toEqual(
    failed,
  );
});

test("a reader learns that the other speakers hear a speaker that the controller cannot read", () => {
  const members = ["node1", "node2"].map((node) => ({ node, address: "", state: "alive", since: 0 }));
  const { state } = new TestCluster().speaker("node1", { members }).speaker("node2").silence("node2");
  const { speakers } = parsePublishedReports(publishedReports(state, "controller-1"));
  expect(speakers["speaker-node1"].state.members).toEqual([members[1]]);
});

test("measurements that vary while a fault lasts do not change the published reports", () => {
  const published = (jitterMs: number) => {
    const times = { since: 0, roundTripMs: jitterMs, lastHeardAt: jitterMs };
    const members = [{ node: "node2", address: "", state: "alive", ...times }];
    const sessions = [{ peer: "tor", address: "10.0.0.1", state: "Idle", since: 0, downSince: 5_400 }];
    const { state } = new TestCluster()
      .speaker("node1", { members, sessions })
      .speaker("node2")
      .silence("node2");
    return publishedReports(state, "controller-1");
  };
  expect(published(1)).toContain('"downSince":5400');
  expect(published(2)).toBe(published(1));
});

test("a reader learns of a full link, and the rates of less busy addresses cause no write", () => {
  const cluster = new TestCluster().speaker("node1");
  const written = cluster.state.speakers.announcers.stateOf("node1");
  const link = { interface: "eth0", subnets: [], receivedBitsPerSecond: 98e6, sentBitsPerSecond: 2e6 };
  const busiest = { address: "192.0.2.1", bitsPerSecond: 94e6 };
  const published = (bitsPerSecond: number) => {
    const overloads = [{ ...link, addresses: [busiest, { address: "192.0.2.2", bitsPerSecond }] }];
    return publishedReports(cluster.speaker("node1", { overloads }).state, "controller-1");
  };
  expect(published(1e6)).toBe(published(3e6));
  const { state } = publishedEvent(written, parsePublishedReports(published(1e6)).speakers["speaker-node1"]);
  expect(state.overloads).toEqual([{ ...link, addresses: [busiest] }]);
});
