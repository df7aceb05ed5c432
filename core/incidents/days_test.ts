import { expect, test } from "bun:test";
import { announcement, configOf, facts, TestCluster } from "#core/cluster/testing/mod.ts";
import { layer2Page, overview, poolDetail, servicePage, serviceRow } from "#core/report/mod.ts";
import { availabilityOf, endedAt, incidentsOf, Observer, upSharesOf } from "./mod.ts";

const nodes = ["node1", "node2", "node3"];
const mayPause = { annotations: { "metallb.io/ignore-findings": "announce.no-endpoints" } };

/** node1 announces the Services that have a Pod. */
class Site {
  cluster = new TestCluster()
    .configure(
      configOf("IPAddressPool", "lan", { addresses: ["192.0.2.0/28"] }),
      configOf("L2Advertisement", "lan", {}),
    )
    .lead();
  state = this.cluster.state;
  observer = new Observer();
  reports = Object.fromEntries(nodes.map((node) => [node, { absences: [], startedAt: this.now }]));

  constructor() {
    for (const node of nodes) this.node(node, { bootId: "first" });
    this.pass(20);
  }

  get now() {
    return this.state.now.wallMs;
  }

  node(name: string, more: object) {
    this.cluster.send({
      type: "node",
      name,
      view: { name, labels: {}, internalIPs: [], ...this.state.nodes.get(name), ...more },
    });
    return this;
  }

  pods(name: string, on: string[], more = {}) {
    this.cluster.service(
      name,
      { creationTimestampMs: this.now, ...this.state.allocations.view(`default/${name}`), ...more },
      on,
    );
    return this;
  }

  unready(name: string) {
    this.cluster.send({
      type: "endpoints",
      service: `default/${name}`,
      ready: 0,
      endpoints: [{ addresses: ["a"], nodeName: "node2", canServe: false }],
    });
    return this;
  }

  pass(seconds: number) {
    const served = [...this.state.ownServices.values()].filter(({ endpointsReady }) => endpointsReady > 0);
    const all = served.map(({ key }) => announcement(this.state.groups.addressesOf(key)[0]));
    for (const node of nodes)
      this.cluster.speaker(node, { ...this.reports[node], announcements: node === "node1" ? all : [] });
    for (let second = 0; second < seconds; second++)
      this.observer.observe(this.cluster.pass(1_000).state, this.now);
    return this;
  }

  reboot(node: string) {
    const absence = { node, isNodeDead: true, startedAt: this.now };
    for (const step of [0, 1]) {
      for (const other of nodes.filter((each) => each !== node))
        this.reports[other].absences = [{ ...absence, endedAt: step ? this.now : undefined }];
      if (step) this.node(node, { bootId: String(this.now) }).reports[node].startedAt = this.now;
      this.pass(20);
    }
    return this;
  }

  incidents() {
    return incidentsOf(this.observer.record, { since: 0 });
  }

  periods(name: string) {
    const service = `default/${name}`;
    const createdAt = this.state.allocations.view(service).creationTimestampMs;
    const { periods } = availabilityOf(this.observer.record, { service, since: 0, createdAt }, this.now);
    return periods
      .filter(({ from, to }) => to - from > 5_000)
      .map(({ phase, state }) => phase ?? state)
      .join();
  }

  said(name: string) {
    const { phase, health } = serviceRow(this.state, `default/${name}`);
    return [
      phase ?? health,
      ...overview(this.state).problems.flatMap(({ code, effect }) => (effect ? code : [])),
    ].join();
  }
}

test("a first start is no outage, but a loss of the Pods just after it is", () => {
  const site = new Site().pods("blog", []).pass(15);
  expect(site.said("blog")).toBe("starting");
  expect(site.pass(10).said("blog")).toBe("starting,service.starts-without-pods");
  // The speaker first probes the address.
  site.observer.observe(site.pods("blog", nodes).state, site.now);
  expect(site.pass(20).incidents()).toEqual([]);
  expect(site.pods("blog", []).pass(20).said("blog")).toBe("down,announce.no-endpoints");
  expect(site.periods("blog")).toBe("absent,starting,up,down");
});

test("a start that lasts becomes a problem, but counts neither as up nor as down", () => {
  const site = new Site().pods("blog", []).pass(320);
  expect(site.said("blog")).toBe("down,announce.no-endpoints");
  expect(site.periods("blog")).toBe("absent,starting");
  expect(site.incidents()).toMatchObject([{ outages: [{ isBeforeFirstAnswer: true }] }]);
});

test("a Service that waits for its first address has no outage", () => {
  const site = new Site()
    .pods("blog", nodes, { annotations: { "metallb.io/address-pool": "other" } })
    .pass(60);
  expect([site.periods("blog"), site.incidents()]).toEqual(["absent,starting", []]);
});

test("a marked Service pauses and starts again, but its Pods may not fail", () => {
  const site = new Site().pods("game", nodes, mayPause).pass(20);
  expect(site.pods("game", []).pass(400).said("game")).toBe("paused");
  const { rows } = layer2Page(site.state, { search: "", page: 1, pageSize: 1 });
  expect([...rows, ...poolDetail(site.state, "lan").holders].map(({ phase }) => phase)).toEqual([
    "paused",
    "paused",
  ]);
  expect(site.unready("game").pass(20).said("game")).toBe("starting");
  expect(site.pods("game", nodes).pass(20).incidents()).toEqual([]);
  expect(site.unready("game").pass(20).said("game")).toBe("down,announce.no-endpoints");
  expect(site.pods("game", []).pass(20).periods("game")).toBe("absent,up,paused,starting,up,down,paused");
});

test("a new Service does not inherit the past of a deleted one", () => {
  const site = new Site().pods("web", nodes).pass(20).pods("web", []).pass(20).pods("web", nodes).pass(20);
  site.cluster.send({ type: "service", service: "default/web" });
  expect(site.pass(30).pods("web", nodes).pass(20).periods("web")).toBe("absent,up");
  const { creationTimestampMs: createdAt } = site.state.allocations.view("default/web");
  expect(incidentsOf(site.observer.record, { since: 0, service: "default/web", createdAt })).toEqual([]);
  expect(site.incidents()).toHaveLength(1);
});

test("a drain that takes the last Pods is one incident, also with the reboot that follows", () => {
  const site = new Site()
    .pods("ledger", ["node2"])
    .pods("queue", ["node2"])
    .pods("other", ["node3"])
    .pass(20);
  site
    .node("node2", { isCordoned: true })
    .pods("ledger", [])
    .pass(10)
    .pods("queue", [])
    .pods("other", [])
    .pass(20);
  const [other, drain] = site.incidents();
  expect([other.drainedNode, drain.drainedNode, drain.outages.length]).toEqual([undefined, "node2", 2]);
  expect(site.reboot("node2").incidents()).toMatchObject([other, { ...drain, fault: { kind: "restarted" } }]);
});

test("a reboot is maintenance only after a drain", () => {
  const site = new Site().pods("web", nodes).node("node2", { isCordoned: true }).pass(20).reboot("node2");
  site.node("node2", { isCordoned: undefined }).pass(200).reboot("node2");
  expect(site.incidents().map(({ isMaintenance }) => isMaintenance)).toEqual([undefined, true]);
});

test.each([
  ["a power cut", 60, nodes, nodes, ["all-off"], "down"],
  ["a short one", 10, nodes, nodes, ["all-off"], "down"],
  ["a restart of all our Pods", 60, nodes, [], ["all-speakers"], "unknown"],
  ["an update", 10, nodes, [], [], "unknown"],
  ["a reboot of two nodes", 60, nodes.slice(1), nodes.slice(1), [], "unknown"],
])("after %s the next controller knows what it has missed", (_, seconds, restarted, booted, kinds, state) => {
  const site = new Site().pods("web", nodes).pass(60);
  const stored = endedAt(site.observer.record, site.now);
  site.cluster.pass(seconds * 1_000);
  for (const node of restarted) site.reports[node].startedAt = site.now;
  for (const node of booted) site.node(node, { bootId: "second" });
  site.observer = new Observer();
  site.pass(10).observer.learn(stored, site.now);
  expect(
    site
      .pass(20)
      .incidents()
      .map(({ fault }) => fault.kind),
  ).toEqual(kinds);
  expect(site.periods("web")).toBe(`absent,up,${state},up`);
});

test("the worst come first, and maintenance last", () => {
  const site = new Site().pods("web", nodes).pass(20).pods("web", []).pass(60).pods("web", nodes).pass(60);
  site.reboot("node3").node("node2", { isCordoned: true }).pass(20).reboot("node2");
  const worst = incidentsOf(site.observer.record, { since: 0, isWorstFirst: true });
  expect(worst.map(({ id }) => id.split("-")[1])).toEqual(["default.web", "node3", "node2"]);
});

test("Services are sorted by their availability", () => {
  const site = new Site()
    .pods("a", nodes)
    .pods("b", nodes)
    .pods("c", nodes)
    .pass(20)
    .pods("c", [])
    .pass(20)
    .pods("b", [])
    .pass(20);
  const query = { search: "", sort: "availability", state: "all", page: 1, pageSize: 9 };
  const { rows } = servicePage(site.state, query, upSharesOf(site.observer.record, site.state, site.now));
  expect(rows.map(({ name }) => name)).toEqual(["c", "b", "a"]);
});

test("the fault of a network card is an incident, although no Service was down", () => {
  const site = new Site().pods("web", ["node3"]).pass(20);
  const withCard = (fault?: string) => {
    site.reports.node2.facts = {
      ...facts(),
      interfaces: [{ name: "eth1", connected: ["192.0.2.0/24"] }],
      networks: [{ subnet: "192.0.2.0/24", interface: "eth1", fault }],
    };
    return site.pass(30).incidents();
  };
  const why = { code: "network.no-carrier", params: { node: "node2", interface: "eth1" } };
  const incident = { fault: { kind: "not-delivering", nodes: ["node2"], why }, outages: [] };
  const startedAt = site.now + 1_000;
  expect(withCard("no-carrier")).toMatchObject([{ ...incident, startedAt, endedAt: undefined }]);
  expect(withCard()).toMatchObject([{ ...incident, startedAt, endedAt: startedAt + 30_000 }]);
});

test("a full link is one incident, with a partial outage for as long as it lasts", () => {
  const site = new Site().pods("web", ["node3"]).pass(20);
  const withLoad = (bitsPerSecond?: number) => {
    const rates = { receivedBitsPerSecond: bitsPerSecond, sentBitsPerSecond: 0, speedBitsPerSecond: 1e8 };
    const addresses = [{ address: "192.0.2.0", bitsPerSecond }];
    site.reports.node1.overloads = bitsPerSecond && [{ interface: "eth0", subnets: [], ...rates, addresses }];
    return site.pass(120).incidents();
  };
  const startedAt = site.now + 1_000;
  withLoad(9e7);
  withLoad(8e7);
  const span = { startedAt, endedAt: startedAt + 240_000 };
  const params = { interface: "eth0", "cause.busiestAddress": "192.0.2.0", "cause.rate": "90 Mbit/s" };
  expect(withLoad()).toMatchObject([
    {
      fault: { nodes: ["node1"], why: { code: "network.overloaded", params }, ...span },
      outages: [{ service: "default/web", isPartial: true, code: "network.overloaded", ...span }],
    },
  ]);
});

const refusing = {
  unanswered: [{ service: "default/web", address: "192.0.2.0", port: 80, cause: "refused" }],
};
const checked = (result: string) => [
  { service: "default/web", address: "192.0.2.0", result, isOnLink: true, since: 0 },
];

test("a closed port stays one outage while a restarted speaker has no result, and ends with an answer", () => {
  const site = new Site().pods("web", nodes).pass(60);
  Object.assign(site.reports.node1, { delivery: refusing, proofs: checked("closed") });
  site.pass(30);
  Object.assign(site.reports.node1, { delivery: { unanswered: [] }, proofs: [], startedAt: site.now });
  expect(site.pass(120).said("web")).toBe("down,delivery.refused");
  expect(site.incidents()).toMatchObject([{ endedAt: undefined, outages: [{ code: "delivery.refused" }] }]);
  site.reports.node1.proofs = checked("answers");
  expect(site.pass(30).periods("web")).toBe("absent,up,down,up");
});

test("a failover is an outage of the Services whose addresses have moved, and the incident names them", () => {
  const site = new Site().pods("web", ["node3"]).pods("other", ["node3"]).pass(60);
  const at = site.now + 1_800;
  const move = { kind: "moved", from: "node2", to: "node1", startedAt: at, at, tookMs: 1_800, count: 1 };
  site.reports.node1.history = [
    { ...move, addresses: ["192.0.2.0"], protocol: "layer2", why: { code: "move.node-lost" } },
  ];
  const outage = { service: "default/web", code: "failover", startedAt: site.now, endedAt: at };
  expect(site.reboot("node2").incidents()).toMatchObject([
    { fault: { addresses: ["192.0.2.0"] }, outages: [outage] },
  ]);
});

test("a wrong port has an incident of its own during a node's fault", () => {
  const site = new Site().pods("web", nodes).pass(60);
  for (const node of ["node1", "node3"])
    site.reports[node].absences = [{ node: "node2", isNodeDead: true, startedAt: site.now }];
  Object.assign(site.pass(20).reports.node1, { delivery: refusing, proofs: checked("closed") });
  const summaries = site
    .pass(30)
    .incidents()
    .map(({ fault, outages }) => [fault?.nodes, outages.length]);
  expect(summaries).toEqual([
    [undefined, 1],
    [["node2"], 0],
  ]);
});

test("an outage has no known end if the speakers only become unreadable", () => {
  const site = new Site().pods("web", nodes).pass(60);
  const observe = () => {
    for (let second = 0; second < 15; second++)
      site.observer.observe(site.cluster.pass(1_000).state, site.now);
  };
  site.cluster.speaker("node1", site.reports.node1);
  observe();
  for (const node of nodes) site.cluster.silence(node);
  observe();
  expect(site.incidents()).toMatchObject([{ outages: [{ service: "default/web", isOpen: true }] }]);
});
