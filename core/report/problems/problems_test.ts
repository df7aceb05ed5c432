import { describe, expect, test } from "bun:test";
import { announcement, configOf, facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { reason, reasonText } from "#core/reason/mod.ts";
import { overview } from "../overview.ts";
import { poolDetail } from "../pools.ts";

const nodes = ["node1", "node2", "node3"];
const pool = (range = "192.0.2.0/24", name = "lan") =>
  configOf("IPAddressPool", name, { addresses: [range] });
const routed = pool("198.51.100.0/24");
const l2 = (spec = {}) => configOf("L2Advertisement", "l2", spec);
const bgp = configOf("BGPAdvertisement", "bgp", {});
const peer = (peerASN = 64777, name = "tor") =>
  configOf("BGPPeer", name, { myASN: 64512, peerASN, peerAddress: name === "tor" ? "10.0.0.1" : "10.0.0.2" });
const inSubnet = (subnet) => ({ ...facts(), interfaces: [{ name: "eth0", connected: [subnet] }] });

function running(objects, services, reportOf = (_node) => ({})) {
  const cluster = new TestCluster();
  for (const node of nodes) cluster.speaker(node, { facts: inSubnet("192.0.0.0/16"), ...reportOf(node) });
  cluster.configure(...objects).lead();
  for (let index = 0; index < services; index++) cluster.service(`web${index}`);
  return cluster;
}

const problemsOf = (cluster) => overview(cluster.pass(10_000).state).problems;
const lines = (cluster) =>
  problemsOf(cluster).map(({ kind, subject, count, effect }) =>
    [kind, subject, count, effect && `${effect.down}/${effect.partial}/${effect.waiting}`].join(" ").trim(),
  );
const refused = (node, more = {}) => {
  const text =
    "NOTIFICATION sent: OPEN Message Error, Bad Peer AS: the peer says it is AS 64501; 64777 is expected";
  return session({
    node,
    address: "10.0.0.1",
    peerASN: 64777,
    state: "Idle",
    lastError: {
      at: 0,
      text,
      why: reason("bgp.other-as", { address: "10.0.0.1", actual: 64501, peer: "tor", asked: 64777 }),
    },
    ...more,
  });
};

describe("one problem for each cause", () => {
  test("a wrong AS number, with the Services that are down and the router's number as the remedy", () => {
    const cluster = running([routed, bgp, peer()], 178, (node) => ({ sessions: [refused(node)] }));
    const [problem, ...others] = problemsOf(cluster);
    expect(others).toEqual([]);
    expect(reasonText(problem.why)).toBe("router 10.0.0.1 reports AS 64501, but BGPPeer tor expects 64777");
    expect(problem).toMatchObject({
      ...{ severity: "critical", subject: "tor", nodes, effect: { down: 178 } },
      remedy: { target: { kind: "BGPPeer", name: "tor" }, patch: { spec: { peerASN: 64501 } } },
    });
    expect(overview(cluster.state).services).toMatchObject({ total: 178, reachable: 0 });
  });

  test("the router's number is not offered while the BGPPeer's works for another node", () => {
    const cluster = running([routed, bgp, peer()], 0, (node) => ({
      sessions: [node === "node1" ? refused(node) : session({ node })],
    }));
    expect(problemsOf(cluster).map(({ remedy }) => [remedy.label.code, remedy.patch])).toEqual([
      ["remedy.edit", undefined],
    ]);
  });

  test("Services that another router still reaches lack a path", () => {
    const routes = [
      { prefix: "198.51.100.0/32", services: ["default/web0"], peers: ["tor", "other"], since: 0 },
    ];
    const cluster = running([routed, bgp, peer(), peer(64502, "other")], 1, (node) => ({
      routes,
      sessions: [refused(node), session({ node, peer: "other" })],
    }));
    expect(lines(cluster)).toEqual(["session-down tor 1 0/1/0", "no-graceful-restart other 1"]);
  });

  test("a speaker is cut off only if it has lost the others too", () => {
    const dead = (...nodes) => nodes.map((node) => ({ node, address: "", state: "dead", since: 0 }));
    const cutOff = (lostByNode3) =>
      problemsOf(running([], 0, (node) => ({ members: node === "node3" ? lostByNode3 : dead("node3") })))
        .filter(({ code }) => code === "ring.cut-off")
        .map(({ subject }) => subject);
    expect(cutOff(dead("node1", "node2"))).toEqual(["node3"]);
    expect(cutOff([])).toEqual([]);
  });

  test("a key that does not fit is named in place of a firewall", () => {
    const unread = (...nodes) =>
      nodes.map((node) => ({ node, address: "", state: "dead", since: 0, hasOtherKey: true }));
    const cluster = running([], 0, (node) => ({
      members: node === "node3" ? unread("node1", "node2") : unread("node3"),
    }));
    const named = [{ code: "ring.other-key", why: { params: { node: "node1", nodes: "node3" } } }];
    expect(problemsOf(cluster)).toMatchObject(named);
    // As MetalLB's speakers are.
    expect(problemsOf(cluster.silence("node3"))).toMatchObject(named);
  });

  test("a node that is down explains its sessions", () => {
    const members = [{ node: "node3", address: "", state: "dead", since: 0 }];
    const cluster = running([routed, bgp, peer()], 0, (node) => ({ members, sessions: [session({ node })] }));
    expect(problemsOf(cluster.silence("node3"))).toMatchObject([
      { kind: "speaker-silent", why: { code: "node.down" } },
    ]);
  });

  test.each([
    ["no advertisement", [pool()], ["pool-unadvertised lan 1 9/0/0"]],
    [
      "an interface that no node has",
      [pool(), l2({ interfaces: ["eth9"] })],
      ["config-lint IPAddressPool lan 1 9/0/0"],
    ],
    [
      "an advertisement for no node",
      [pool(), l2({ nodeSelectors: [{ matchLabels: { a: "b" } }] })],
      ["config-lint L2Advertisement l2 1 9/0/0"],
    ],
    ["a rejected pool", [pool("nonsense")], ["config-rejected IPAddressPool lan 1 0/0/9"]],
    ["a rejected BGPPeer", [routed, bgp, peer(-1)], ["config-rejected BGPPeer tor 1 9/0/0"]],
    ["no pool", [], ["service-pending default/web0 9 0/0/9"]],
  ])("%s", (_, objects, expected) => {
    expect(lines(running(objects, 9))).toEqual(expected);
  });

  test("a full pool explains the Services that wait for it, and no others", () => {
    const announcements = [announcement("192.0.2.1")];
    const cluster = running([pool("192.0.2.1/32"), l2()], 41).speaker("node1", { announcements });
    cluster.service("odd", { loadBalancerIP: "203.0.113.1" });
    expect(lines(cluster)).toEqual(["pool-full lan 1 0/0/40", "service-pending default/odd 1 0/0/1"]);
  });

  test("Services with different reasons are separate problems while they are few", () => {
    const pinned = (count) => {
      const cluster = running([pool(), l2()], 0);
      for (let index = 0; index < count; index++)
        cluster.service(`s${index}`, { loadBalancerIP: `203.0.113.${index}` });
      return lines(cluster);
    };
    expect(pinned(2)).toEqual(["service-pending default/s0 1 0/0/1", "service-pending default/s1 1 0/0/1"]);
    expect(pinned(20)).toEqual(["service-pending default/s0 20 0/0/20"]);
  });

  test("a pool outside the nodes' network is announced, but does not count as reachable", () => {
    const cluster = running([pool("203.0.113.1-203.0.113.9"), l2()], 1, (node) => ({
      announcements: node === "node1" ? [announcement("203.0.113.1")] : [],
    }));
    expect(problemsOf(cluster)).toMatchObject([
      { severity: "critical", why: { code: "lint.outside-subnets" }, effect: { down: 1 } },
    ]);
    expect(overview(cluster.state).services).toMatchObject({ assigned: 1, reachable: 0 });
  });
});

test("the address map marks the addresses that are not reachable", () => {
  const cluster = running([pool("192.0.2.1-192.0.2.4"), l2()], 3).speaker("node1", {
    announcements: [announcement("192.0.2.2")],
  });
  expect(poolDetail(cluster.state, "lan").cells.map(({ down }) => down)).toEqual([
    1,
    undefined,
    1,
    undefined,
  ]);
});

describe("a remedy ends its problem", () => {
  const merged = (value, patch) =>
    typeof patch !== "object" || Array.isArray(patch)
      ? patch
      : Object.fromEntries(
          Object.keys({ ...value, ...patch })
            .filter((key) => patch[key] !== null)
            .map((key) => [key, key in patch ? merged(value?.[key], patch[key]) : value[key]]),
        );
  const annotated = (object, annotations) => merged(object, { metadata: { annotations } });
  const excluding = annotated(pool(), { "metallb.io/exclude-addresses": "192.0.2.9" });

  test.each([
    ["Announce on layer 2", [pool(), peer()]],
    ["Announce over BGP", [pool("203.0.113.0/24"), peer()]],
    ["Announce on layer 2", [pool(), bgp, peer()]],
    ["Use every interface", [pool(), l2({ interfaces: ["eth9"] })]],
    ["Exclude 192.0.2.254", [excluding, l2()], { gateways: ["192.0.2.254"] }],
    ["Exclude 192.0.2.11", [pool(), l2()], {}, ["192.0.2.11"]],
    ["Rename to metallb.io/failback", [pool(), annotated(l2(), { "metallb.io/failbak": "never" })]],
  ])("%s", (label, objects, report = {}, internalIPs = []) => {
    const cluster = running(objects, 0, () => report).node("node1", { internalIPs });
    const [{ remedy }, ...others] = problemsOf(cluster);
    expect([reasonText(remedy.label), others]).toEqual([label, []]);
    const isTarget = ({ kind, metadata }) =>
      kind === remedy.target.kind && metadata.name === remedy.target.name;
    const mended = objects.map((object) => (isTarget(object) ? merged(object, remedy.patch) : object));
    expect(lines(cluster.configure(...mended, ...[remedy.object ?? []].flat()))).toEqual([]);
    if (objects.includes(excluding))
      expect(mended[0].metadata.annotations["metallb.io/exclude-addresses"]).toContain("192.0.2.9");
  });

  test.each([
    ["Use any free address", { loadBalancerIP: "203.0.113.1" }],
    ["Use any free address", { annotations: { "metallb.universe.tf/loadBalancerIPs": "banana" } }],
    ["Use any pool", { annotations: { "metallb.io/address-pool": "gone" } }],
  ])("%s for %j", (label, asks) => {
    const cluster = running([pool("192.0.2.8/30"), l2()], 0).service("web", asks);
    const [{ remedy }] = problemsOf(cluster);
    expect([reasonText(remedy.label), remedy.target]).toEqual([
      label,
      { kind: "Service", namespace: "default", name: "web" },
    ]);
    cluster.service("web", merged(asks, { ...remedy.patch.metadata, ...remedy.patch.spec }));
    expect(cluster.state.groups.addressesOf("default/web")).toEqual(["192.0.2.8"]);
  });
});
