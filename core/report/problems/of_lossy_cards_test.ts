import { describe, expect, test } from "bun:test";
import { announcement, configOf, facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { causeIn, reasonText } from "#core/reason/mod.ts";
import { overview } from "../overview.ts";
import { serviceDetail, serviceRow } from "../services.ts";
import { tenantOf, visibleTo } from "../tenant.ts";

const subnet = "192.0.2.0/24";
const [busy, quiet] = ["192.0.2.1", "192.0.2.2"];
const holders = { [busy]: "video/stream", [quiet]: "shop/web" };
const card = { subnet, interface: "eth0" };
const healthy = {
  ...facts(),
  interfaces: [
    { name: "eth0", connected: [subnet] },
    { name: "eth1", connected: ["198.51.100.0/24"] },
  ],
  networks: [card],
  level: 1,
  keepsConnections: true,
};
const loaded = { ...healthy, networks: [{ ...card, loadFault: "packet-loss" }], busyAddresses: [busy] };
const overload = {
  interface: "eth0",
  subnets: [subnet],
  receivedBitsPerSecond: 98e6,
  sentBitsPerSecond: 2e6,
  speedBitsPerSecond: 100e6,
  addresses: [{ address: busy, bitsPerSecond: 94e6 }],
};
const full = { facts: loaded, overloads: [overload] };
const partly = { service: "shop/web", address: quiet, port: 80, percent: 25 };

/** The report of a node that announces these addresses, each of which has answered its last check. */
function announcing(...addresses: string[]) {
  return {
    announcements: addresses.map((address) => announcement(address)),
    proofs: addresses.map((address) => ({
      ...{ service: holders[address], address, result: "answers" },
      ...{ port: 80, by: "node3", since: 0, isOnLink: true },
    })),
  };
}

function site(reports: object, advertisement = configOf("L2Advertisement", "l2", {}), annotations = {}) {
  const cluster = new TestCluster();
  for (const node of ["node1", "node2", "node3"]) cluster.speaker(node, { facts: healthy, ...reports[node] });
  return cluster
    .configure(configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] }), advertisement)
    .lead()
    .service("stream", { namespace: "video" }, ["node3"])
    .service("web", { namespace: "shop", annotations }, ["node3"])
    .pass(10_000).state;
}

const bothOnNode1 = (more: object) => site({ node1: { ...announcing(busy, quiet), ...more } });
const alarms = (state) => overview(state).problems.filter(({ kind }) => kind !== "config-lint");
const healths = (state) => Object.values(holders).map((service) => serviceRow(state, service).health);

describe("a full link", () => {
  test("is one problem that names the card, the rates and the busiest address", () => {
    const state = site({ node1: { ...announcing(busy), ...full }, node2: announcing(quiet) });
    const [problem, ...others] = alarms(state);
    expect(others).toEqual([]);
    expect(problem).toMatchObject({ subject: "node1", effect: { losing: 1, services: ["video/stream"] } });
    expect(reasonText(problem.why)).toBe(
      "the link of node1 is full: eth0 loses packets while it receives 98 Mbit/s and sends 2.0 Mbit/s. " +
        "The busiest address is 192.0.2.1 (Service video/stream) with 94 Mbit/s. " +
        "A busy address does not move by itself, because it could take the loss along. " +
        "Layer 2 addresses with little traffic avoid the node",
    );
    expect(healths(state)).toEqual(["announced", "answers"]);
    expect(overview(state).services).toMatchObject({ reachable: 2, answering: 1, losing: 1 });
    expect(overview(state).speakers[0].networkFault).toEqual({ why: problem.why });
  });

  test.each([
    ["by-address", "quiet-remain", overload.addresses, loaded],
    ["by-address", "quiet-stay", overload.addresses, { ...loaded, cutsConnections: true }],
    ["by-other-traffic", "quiet-remain", [], { ...loaded, busyAddresses: [] }],
    ["by-unknown", "quiet-stay", undefined, { ...loaded, busyAddresses: undefined }],
  ])("says what fills it (%s), and what moves (%s)", (fills, moves, addresses, facts) => {
    const [{ why }] = alarms(bothOnNode1({ facts, overloads: [{ ...overload, addresses }] }));
    expect(causeIn(why).code).toBe(`overload.${fills}`);
    expect(causeIn(causeIn(why)).code).toBe(`overload.${moves}`);
  });

  test("explains what the delivery check finds, and counts each Service once", () => {
    const delivery = { unanswered: [], failedServices: [], partly: [partly] };
    expect(alarms(bothOnNode1({ ...full, delivery }))).toMatchObject([
      { code: "network.overloaded", effect: { losing: 2, services: ["shop/web", "video/stream"] } },
    ]);
  });

  test("explains a Service that gets no answer at all, which counts as down", () => {
    const delivery = { unanswered: [{ service: "shop/web", address: quiet, port: 80 }], failedServices: [] };
    expect(alarms(bothOnNode1({ ...full, delivery }))).toMatchObject([
      { code: "network.overloaded", effect: { down: 1, losing: 1 } },
    ]);
  });

  test("harms no Service in the subnet of another card", () => {
    const storage = { ...overload, interface: "eth1", subnets: ["198.51.100.0/24"], addresses: [] };
    const state = bothOnNode1({ overloads: [storage] });
    expect(alarms(state)).toMatchObject([{ code: "network.overloaded", effect: undefined }]);
    expect(healths(state)).toEqual(["answers", "answers"]);
  });

  test.each([
    ["192.0.2.254", 2],
    ["198.51.100.254", undefined],
  ])("with a BGP router at %s, %p Services lose requests", (address, losing) => {
    const routes = Object.entries(holders).map(([each, service]) => ({
      ...{ prefix: `${each}/32`, services: [service] },
      ...{ peers: ["tor"], since: 0 },
    }));
    const node1 = { routes, sessions: [{ ...session(), address }], overloads: [overload] };
    const state = site({ node1 }, configOf("BGPAdvertisement", "bgp", {}));
    const { effect, why } = alarms(state).find(({ code }) => code === "network.overloaded");
    expect(effect?.losing).toBe(losing);
    expect(reasonText(why)).toEndWith("The loss moves no address and withdraws no BGP route");
  });

  test("harms a Service of which the node serves a share", () => {
    const passing = { facts: { ...healthy, hasNetAdmin: true, passesOn: true } };
    const reports = {
      node1: { ...passing, overloads: [{ ...overload, addresses: [] }] },
      node2: { ...passing, ...announcing(busy, quiet) },
      node3: passing,
    };
    const cluster = site(reports, undefined, { "metallb.io/serve-from": "all-nodes" });
    expect(serviceDetail(cluster, "shop/web").shares.map(({ node }) => node)).toContain("node1");
    expect(healths(cluster)).toEqual(["answers", "announced"]);
  });

  test("is not reported once the load has ended, although the fault lasts a little longer", () => {
    const state = bothOnNode1({ facts: loaded });
    expect(alarms(state)).toEqual([]);
    expect(healths(state)).toEqual(["answers", "answers"]);
  });

  test("shows a tenant nothing about the traffic of another namespace", () => {
    const state = bothOnNode1(full);
    const detail = visibleTo(tenantOf(state, ["shop"]), serviceDetail(state, "shop/web"));
    expect(reasonText(detail.problem.why)).toStartWith("the link of node1 is full: eth0 loses packets");
    expect(JSON.stringify(detail)).not.toMatch(/video|stream|192\.0\.2\.1\b|bit\/s/);
  });
});

describe("a card that loses packets", () => {
  const problemOf = (measured: object) =>
    alarms(bothOnNode1({ facts: loaded, overloads: [{ ...overload, ...measured }] }))[0];

  test.each([undefined, 1e9])("is not called full if it reports the speed %p", (speedBitsPerSecond) => {
    const { code, why } = problemOf({ speedBitsPerSecond });
    expect(code).toBe("network.packet-loss");
    expect(reasonText(why)).toStartWith(
      "interface eth0 of node1 loses many packets in 192.0.2.0/24. The card receives 98 Mbit/s and sends 2.0 Mbit/s. " +
        "The busiest address is 192.0.2.1 (Service video/stream) with 94 Mbit/s",
    );
    expect(reasonText(why)).not.toMatch(/full|cable/);
  });

  test("has a faulty cable only if its error counters rise", () => {
    const idle = { receivedBitsPerSecond: 0, sentBitsPerSecond: 0, addresses: [] };
    expect(reasonText(problemOf(idle).why)).toContain("The card carries almost no traffic. Some layer 2");
    expect(reasonText(problemOf({ ...idle, hasErrors: true }).why)).toContain(
      "its cable or its switch port is faulty",
    );
  });

  test("shows a tenant nothing about the traffic of another namespace", () => {
    const state = bothOnNode1({ facts: loaded, overloads: [{ ...overload, speedBitsPerSecond: undefined }] });
    const detail = visibleTo(tenantOf(state, ["shop"]), serviceDetail(state, "shop/web"));
    expect(detail.problem.code).toBe("network.packet-loss");
    expect(JSON.stringify(detail)).not.toMatch(/video|stream|192\.0\.2\.1\b|bit\/s/);
  });
});

test.each([
  ["network.overloaded", full],
  ["network.packet-loss", { facts: { ...healthy, networks: [{ ...card, fault: "packet-loss" }] } }],
  ["delivery.partly", { delivery: { unanswered: [], failedServices: [], partly: [partly] } }],
])("a Service that loses requests because of %s is not answering, although a SYN was", (code, report) => {
  const row = serviceRow(bothOnNode1(report), "shop/web");
  expect(row).toMatchObject({ health: "announced", isLosing: true, proofs: undefined, problem: { code } });
});
