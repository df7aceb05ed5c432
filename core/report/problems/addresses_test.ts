/** What the report and the events say about addresses that a Service has lost, cannot use, or must not have. */
import { describe, expect, test } from "bun:test";
import { announcement, configOf, facts, serviceOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { causeIn, reasonText } from "#core/reason/mod.ts";
import { findingsOf } from "../findings.ts";
import { overview } from "../overview.ts";
import { healthOf } from "../service_verdicts.ts";
import { downCount } from "../shapes/mod.ts";

const l2 = configOf("L2Advertisement", "l2", {});
const forShop = { serviceAllocation: { namespaces: ["shop"] } };

function pool(name, range, spec = {}, annotations = {}) {
  const object = configOf("IPAddressPool", name, { addresses: [range], ...spec });
  return { ...object, metadata: { ...object.metadata, annotations } };
}

const lan = pool("lan", "192.0.2.1-192.0.2.2");
const leading = (...pools) => new TestCluster().configure(...pools, l2).lead();
const addressOf = ({ state }, key) => state.allocations.decision(key).addresses.join();
const codesOf = ({ state }) =>
  findingsOf(state).map(({ name, why }) => `${name} ${why.code} ${causeIn(why)?.code}`);

describe("a Service that has lost its address", () => {
  const team = pool("team", "198.51.100.0/28", forShop);

  test.each([
    [[team], 'the Service has lost 192.0.2.1, because pool "lan" was deleted'],
    [[], 'the Service has lost 192.0.2.1, because pool "lan" was deleted'],
    [
      [pool("lan", "192.0.2.8/31", forShop)],
      'the Service has lost 192.0.2.1, because that address was removed from pool "lan"',
    ],
    [[pool("lan", "192.0.2.1-192.0.2.2", forShop)], 'pool "lan" does not serve namespace "default"'],
  ])("is down, and the change is the cause (%#)", (pools, text) => {
    const cluster = leading(lan, team)
      .speaker("node1")
      .service("web")
      .configure(...pools, l2)
      .service("new")
      .pass(3_000);
    const { services, problems } = overview(cluster.state);
    expect([downCount(services), healthOf(cluster.state, "default/new")]).toEqual([1, undefined]);
    expect(problems[0]).toMatchObject({
      severity: "critical",
      effect: { down: 1, services: ["default/web"] },
    });
    expect(reasonText(problems[0].why)).toBe(text);
  });

  test.each([
    ["another Service takes the address", "leader", (it) => it.service("cart", { namespace: "shop" })],
    ["a standby reads the record", "standby", (it) => it.send({ type: "addressRecord", entries: [] })],
  ])("is reported afresh when %s", (_, role, change) => {
    const problemOf = ({ state }) => overview(state).problems.map(({ code }) => code)[0];
    const lost = () =>
      leading(pool("lan", "192.0.2.1/32"))
        .speaker("node1")
        .service("web")
        .configure(pool("lan", "192.0.2.1/32", forShop), l2)
        .service("web")
        .send({ type: "role", role })
        .pass(3_000);
    const watched = lost();
    expect(problemOf(watched)).toBe("service.address-lost");
    expect(overview(change(watched).state).problems).toEqual(overview(change(lost()).state).problems);
  });

  test("only waits once it has been created again", () => {
    const cluster = leading(lan, team).service("web").configure(team, l2).service("web", { uid: "new" });
    expect(overview(cluster.state).services).toMatchObject({ pending: 1, lost: undefined });
  });
});

test.each([
  ["fd00:1::", "fd00:1::11", "fd00:1::/64", "lint.subnet-edge", { down: 1 }],
  ["192.0.2.255", "192.0.2.11", "192.0.2.0/24", "lint.subnet-edge", { down: 1 }],
  ["192.0.2.0", "192.0.2.11", "192.0.2.0/24", "lint.network-address", { down: 0, mayLose: 1 }],
])(
  "a Service at %s does not count as answering beside a node at %s",
  (address, own, subnet, code, effect) => {
    const family = address.includes(":") ? { clusterIPs: ["fd00::1"], ipFamilies: ["IPv6"] } : {};
    const cluster = leading(pool("lan", `${address}-${address}`)).service("web", family);
    cluster.speaker("node1", {
      announcements: [announcement(address)],
      interfaces: [{ name: "eth0", mac: "", isUsable: true, addresses: [own] }],
      facts: { ...facts(), interfaces: [{ name: "eth0", connected: [subnet] }] },
    });
    const { services, problems } = overview(cluster.pass(30_000).state);
    expect(downCount(services)).toBe(effect.down);
    expect(problems).toMatchObject([{ code, effect }]);
  },
);

describe("the external IPs of a Service that may not use the pool", () => {
  const intruder = { type: "ClusterIP", externalIPs: ["192.0.2.1", "192.0.2.2"] };
  const withIntruder = (spec, annotations) =>
    leading(pool("lan", "192.0.2.1-192.0.2.2", spec, annotations))
      .service("other", intruder)
      .service("web", { namespace: "shop" });

  test.each([
    [forShop, {}, "pool.namespace-not-allowed"],
    [{}, { "metallb.io/quota-per-namespace": "default=0" }, "pool.quota"],
  ])("block nothing, and are reported (%#)", (spec, annotations, cause) => {
    const cluster = withIntruder(spec, annotations).pass(3_000);
    expect(addressOf(cluster, "shop/web")).toBe("192.0.2.1");
    expect(codesOf(cluster)).toContain(`default/other service.external-ip-of-other ${cause}`);
  });

  test("block nothing if the Service claims to have another load balancer", () => {
    const cluster = leading(pool("lan", "192.0.2.1-192.0.2.2", forShop));
    cluster.service("other", { ...intruder, type: "LoadBalancer", loadBalancerClass: "x.example/y" });
    expect(addressOf(cluster.service("web", { namespace: "shop" }), "shop/web")).toBe("192.0.2.1");
  });

  test("become free when the pool, or the namespace's label, shuts the Service out", () => {
    const open = withIntruder();
    expect(addressOf(open, "shop/web")).toBe("");
    expect(addressOf(open.configure(pool("lan", "192.0.2.1-192.0.2.2", forShop), l2), "shop/web")).toBe(
      "192.0.2.1",
    );
    const labelled = leading(
      pool("lan", "192.0.2.1-192.0.2.2", {
        serviceAllocation: { namespaceSelectors: [{ matchLabels: { lb: "on" } }] },
      }),
    );
    for (const name of ["default", "shop"]) labelled.send({ type: "namespace", name, labels: { lb: "on" } });
    expect(
      addressOf(labelled.service("other", intruder).service("web", { namespace: "shop" }), "shop/web"),
    ).toBe("");
    expect(addressOf(labelled.send({ type: "namespace", name: "default", labels: {} }), "shop/web")).toBe(
      "192.0.2.1",
    );
  });
});

test.each([
  [forShop, {}, "pool.namespace-not-allowed"],
  [
    { serviceAllocation: { namespaceSelectors: [{ matchLabels: { a: "b" } }] } },
    {},
    "pool.namespace-not-allowed",
  ],
  [
    { serviceAllocation: { serviceSelectors: [{ matchLabels: { a: "b" } }] } },
    {},
    "pool.service-not-selected",
  ],
  [{}, { "metallb.io/quota-per-namespace": "default=0" }, "pool.quota"],
  [{ avoidBuggyIPs: true }, {}, "address.buggy"],
])("a reservation that the pool cannot honour gets a warning (%#)", (spec, annotations, cause) => {
  const reserving = pool("lan", "192.0.2.0/29", spec, {
    ...annotations,
    "metallb.io/reservations": "default/web=192.0.2.0",
  });
  const cluster = leading(reserving)
    .send({ type: "namespace", name: "default", labels: {} })
    .service("web")
    .pass(3_000);
  expect(codesOf(cluster)).toContain(`lan lint.reservation-refused ${cause}`);
});

describe("an event", () => {
  const key = (value) => ({ "metallb.io/allow-shared-ip": value });
  const pin = { "metallb.io/loadBalancerIPs": "192.0.2.1" };

  function eventOf(namespace, annotations, ofPool = {}) {
    const cluster = leading(pool("lan", "192.0.2.1/32", {}, ofPool), pool("six", "fd00:1::1/128"));
    cluster.service("secret", { namespace: "shop", annotations: key("hush") });
    const view = serviceOf({ namespace, annotations });
    const [{ events }] = cluster.state.allocations.upsert(view);
    return events.map(({ message }) => message).join("\n");
  }

  test.each([[pin], [{ ...pin, ...key("hush") }], [{ ...pin, ...key("other") }], [key("hush")]])(
    "names no Service of another namespace, nor its key, for %j",
    (annotations) => {
      expect(eventOf("shop", annotations)).toContain("Service shop/secret");
      expect(eventOf("blog", annotations)).toContain("a Service of another namespace");
      expect(eventOf("blog", annotations)).not.toMatch(/shop|secret|hush|Service a Service/);
    },
  );
});
