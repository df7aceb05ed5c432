import { expect, test } from "bun:test";
import { announcement, configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { overview, serviceRow } from "#core/report/mod.ts";
import { availabilityOf, incidentsOf, Observer } from "./mod.ts";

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
      { creationTimestampMs: this.now, ...this.state.book.view(`default/${name}`), ...more },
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

  incidents() {
    return incidentsOf(this.observer.record, { since: 0 });
  }

  periods(name: string) {
    const service = `default/${name}`;
    const { periods } = availabilityOf(
      this.observer.record,
      { service, since: 0 },
      this.now,
      this.state.book.view(service).creationTimestampMs,
    );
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
  const site = new Site().pods("blog", []).pass(20);
  expect(site.said("blog")).toBe("starting");
  expect(site.pods("blog", nodes).pass(20).incidents()).toEqual([]);
  expect(site.pods("blog", []).pass(20).said("blog")).toBe("down,announce.no-endpoints");
  expect(site.periods("blog")).toBe("absent,starting,up,down");
});

test("a start that lasts becomes a problem", () => {
  const site = new Site().pods("blog", []).pass(320);
  expect(site.said("blog")).toBe("down,announce.no-endpoints");
  expect(site.periods("blog")).toBe("absent,starting,down");
});

test("a marked Service pauses and starts again, but its Pods may not fail", () => {
  const site = new Site().pods("game", nodes, mayPause).pass(20);
  expect(site.pods("game", []).pass(400).said("game")).toBe("paused");
  expect(site.unready("game").pass(20).said("game")).toBe("starting");
  expect(site.pods("game", nodes).pass(20).incidents()).toEqual([]);
  expect(site.unready("game").pass(20).said("game")).toBe("down,announce.no-endpoints");
  expect(site.pods("game", []).pass(20).periods("game")).toBe("absent,up,paused,starting,up,down,paused");
});

test("a Service is not up while it does not exist", () => {
  const site = new Site().pods("web", nodes).pass(20).pods("web", []).pass(20).pods("web", nodes).pass(20);
  site.cluster.send({ type: "service", service: "default/web" });
  expect(site.pass(30).pods("web", nodes).pass(20).periods("web")).toBe("absent,down,absent,up");
});
