/** The examples for small sites in docs, from the pool as it is written to the decisions. */

import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { type DhcpRecords, formatDhcpRecords, type Pool, parseConfig } from "#core/config/mod.ts";
import { none } from "#core/config/testing/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { choosePrefix, restorePrefix } from "../prefix_choice.ts";
import {
  apply,
  asks,
  dualStack,
  events,
  objects,
  permutations,
  restart,
  running,
  settleWrites,
  state,
  view,
} from "../testing/mod.ts";
import { type DhcpReport, dhcpRecordsOf } from "./dhcp_records.ts";
import type { ServiceAllocations } from "./service_allocations.ts";
import type { Decision, ServiceView } from "./types.ts";

function pool(name: string, addresses: string[], annotations: Record<string, string> = {}, spec = {}): Pool {
  const metadata = { name, annotations: asks(annotations).annotations ?? {} };
  const { config, issues } = parseConfig({
    ...none,
    pools: [{ kind: "IPAddressPool", metadata, spec: { addresses, ...spec } }],
  });
  expect(issues).toEqual([]);
  return config.pools[0] as Pool;
}

function edit(allocations: ServiceAllocations, name: string, change: Partial<ServiceView>): Decision[] {
  const before = allocations.view(`default/${name}`) as ServiceView;
  return apply(allocations, {
    ...before,
    ...change,
    annotations: { ...before.annotations, ...change.annotations },
  });
}

const setPools = (allocations: ServiceAllocations, ...pools: Pool[]) =>
  settleWrites(allocations, allocations.setPools(pools));
const remove = (allocations: ServiceAllocations, name: string) =>
  settleWrites(allocations, allocations.remove(`default/${name}`));
const reasons = (decisions: Decision[]) =>
  decisions.flatMap((each) => each.events.map((event) => event.reason));
const lan = (annotations = {}, spec = {}) => pool("p", ["10.0.0.1-10.0.0.4"], annotations, spec);

function expectSameAfterRestart(allocations: ServiceAllocations, ...pools: Pool[]): void {
  for (const services of permutations(objects(allocations)))
    expect(state(restart(pools, services))).toEqual(state(allocations));
}

describe("a Service keeps what works", () => {
  test("until the address that it requests is free", () => {
    const allocations = running([lan()]);
    apply(allocations, view("a1"), view("b2"));
    expect(events(edit(allocations, "a1", { loadBalancerIP: "10.0.0.2" }))).toEqual([
      expect.stringMatching(/Warning LoadBalancerFailed.*held by Service default\/b2/),
    ]);
    expect(state(allocations)).toEqual({ a1: "10.0.0.1 (p)", b2: "10.0.0.2 (p)" });
    expectSameAfterRestart(allocations, lan());
    expect(reasons(remove(allocations, "b2"))).toEqual(["ClearAssignment", "IPAllocated"]);
    expect(state(allocations)).toEqual({ a1: "10.0.0.2 (p)" });
  });

  test("until the pool that it requests has room", () => {
    const allocations = running([lan(), pool("q", ["10.0.1.1/32"])]);
    apply(allocations, view("a1"), view("b2", asks({ "address-pool": "q" })));
    edit(allocations, "a1", asks({ "address-pool": "q" }));
    expect(state(allocations).a1).toBe("10.0.0.1 (p)");
    remove(allocations, "b2");
    expect(state(allocations).a1).toBe("10.0.1.1 (q)");
  });

  test("Services that request each other's addresses swap them, and one that waits gets none of them", () => {
    const allocations = running([pool("p", ["10.0.0.1-10.0.0.3"], { "reuse-after": "1h" })]);
    apply(allocations, view("a1"), view("b2"), view("c3"), view("d4"));
    for (const [name, host] of Object.entries({ a1: 2, b2: 3, c3: 1 }))
      edit(allocations, name, { loadBalancerIP: `10.0.0.${host}` });
    expect(state(allocations)).toMatchObject({ a1: "10.0.0.2 (p)", b2: "10.0.0.3 (p)", c3: "10.0.0.1 (p)" });
  });

  test("a swap that one of them may not make changes nothing", () => {
    const allocations = running([lan({ reservations: "default/a1=10.0.0.1" })]);
    apply(allocations, view("a1"), view("b2"));
    edit(allocations, "b2", { loadBalancerIP: "10.0.0.1" });
    edit(allocations, "a1", { loadBalancerIP: "10.0.0.2" });
    expect(["a1", "b2"].map((name) => allocations.allocator.holdingOf(`default/${name}`)[0]?.text)).toEqual([
      "10.0.0.1",
      "10.0.0.2",
    ]);
    expect(state(allocations)).toEqual({ a1: "10.0.0.1 (p)", b2: "10.0.0.2 (p)" });
  });

  test("a move needs no room in the quota", () => {
    const allocations = running([lan({ "quota-per-namespace": "1" })]);
    apply(allocations, view("a1"));
    edit(allocations, "a1", { loadBalancerIP: "10.0.0.3" });
    expect(state(allocations).a1).toBe("10.0.0.3 (p)");
  });

  test("its IPv4 address, while pool and annotation get another IPv6 prefix one after the other", () => {
    const inPrefix = (prefix: string) => pool("p", ["10.0.0.0/30", `2001:db8:${prefix}::/120`]);
    const allocations = running([inPrefix("a")]);
    apply(
      allocations,
      view("a1", {
        ...dualStack,
        ipFamilyPolicy: "RequireDualStack",
        ...asks({ loadBalancerIPs: "10.0.0.2,2001:db8:a::2" }),
      }),
    );
    setPools(allocations, inPrefix("b"));
    expect(state(allocations).a1).toBe("10.0.0.2 (p)");
    expect(reasons(edit(allocations, "a1", asks({ loadBalancerIPs: "10.0.0.2,2001:db8:b::2" })))).toEqual([
      "IPAllocated",
    ]);
    expect(state(allocations).a1).toBe("10.0.0.2 2001:db8:b::2 (p)");
  });

  test.each([
    ["the Service", {}, { "ignore-load-balancer-ip": "true" }],
    ["the pool", { "ignore-load-balancer-ip": "true" }, {}],
  ])("spec.loadBalancerIP has no effect if %s says so", (_, ofPool, ofService) => {
    const allocations = running([lan(ofPool)]);
    const created = apply(allocations, view("a1", { loadBalancerIP: "203.0.113.9", ...asks(ofService) }));
    expect(reasons([...created, ...edit(allocations, "a1", { loadBalancerIP: "10.0.0.3" })])).toEqual([
      "IPAllocated",
    ]);
    expectSameAfterRestart(allocations, lan(ofPool));
    expect(state(allocations).a1).toBe("10.0.0.1 (p)");
    edit(allocations, "a1", asks({ "ignore-load-balancer-ip": "false" }));
    expect(state(allocations).a1).toBe("10.0.0.3 (p)");
  });
});

describe("several addresses", () => {
  test("are added and given up at the end, and a mistake in the number takes none away", () => {
    const allocations = running([lan()]);
    apply(allocations, view("a1", asks({ reserve: "true" })));
    edit(allocations, "a1", asks({ addresses: "3" }));
    expectSameAfterRestart(allocations, lan());
    expect(reasons(edit(allocations, "a1", asks({ addresses: "two" })))).toEqual(["UnknownAnnotation"]);
    expect(state(allocations).a1).toBe("10.0.0.1 10.0.0.2 10.0.0.3 (p)");
    expect(reasons(edit(allocations, "a1", asks({ addresses: "2" })))).toEqual(["ClearAssignment"]);
    expect(state(allocations).a1).toBe("10.0.0.1 10.0.0.2 (p)");
    edit(allocations, "a1", asks({ loadBalancerIPs: "10.0.0.4" }));
    expect(state(allocations).a1).toBe("10.0.0.4 10.0.0.2 (p)");
  });

  test("follow as they become free, after Services that have none", () => {
    const allocations = running([lan()]);
    expect(
      reasons(apply(allocations, view("a1"), view("b2"), view("c3", asks({ addresses: "3" })), view("d4"))),
    ).toContain("AdditionalAssignFailed");
    remove(allocations, "a1");
    remove(allocations, "b2");
    expect(state(allocations)).toEqual({ c3: "10.0.0.3 10.0.0.4 10.0.0.2 (p)", d4: "10.0.0.1 (p)" });
  });

  test("count for each family", () => {
    const allocations = running([pool("p", ["10.0.0.0/30", "fd00::/126"])]);
    apply(allocations, view("a1", { ...dualStack, ...asks({ addresses: "2" }) }));
    expect(state(allocations).a1).toBe("10.0.0.0 fd00:: 10.0.0.1 fd00::1 (p)");
  });
});

describe("spec.externalIPs", () => {
  const gateway = (more = {}) => view("g9", { type: "ClusterIP", externalIPs: ["10.0.0.1"], ...more });
  const announce = { "external-ips": "announce" };

  test("go to no other Service until they are removed", () => {
    const allocations = running([lan()]);
    apply(allocations, gateway(), view("a1"), view("b2", { loadBalancerIP: "10.0.0.1" }));
    expect(state(allocations)).toEqual({
      a1: "10.0.0.2 (p)",
      b2: "address 10.0.0.1 is in use by default/g9, in spec.externalIPs or from another load balancer",
      g9: "-",
    });
    expectSameAfterRestart(allocations, lan());
    apply(allocations, view("g9", { type: "ClusterIP" }));
    expect(state(allocations).b2).toBe("10.0.0.1 (p)");
  });

  test("take nothing from a Service that has the address, and are announced once it is gone", () => {
    const allocations = running([lan(announce)]);
    apply(allocations, view("a1"));
    expect(reasons(apply(allocations, gateway()))).toEqual(["AddressKept", "ExternalIPNotAnnounced"]);
    expect(allocations.announced("default/g9")?.addresses).toEqual([]);
    remove(allocations, "a1");
    expect(allocations.announced("default/g9")).toMatchObject({
      addresses: ["10.0.0.1"],
      pool: "p",
      needsWrite: false,
    });
  });

  test.each([
    ["does not announce them", {}, {}],
    ["serves other namespaces", announce, { serviceAllocation: { namespaces: ["infra"] } }],
    ["excludes the address", { ...announce, "exclude-addresses": "10.0.0.1" }, {}],
    ["reserves it for another Service", { ...announce, reservations: "infra/dns=10.0.0.1" }, {}],
    ["gives the namespace no address", { ...announce, "quota-per-namespace": "default=0" }, {}],
  ])("are not announced if the pool %s", (_, annotations, spec) => {
    const allocations = running([lan(announce)]);
    apply(allocations, gateway());
    expect(reasons(setPools(allocations, lan(annotations, spec)))).toEqual(["ExternalIPNotAnnounced"]);
    expect(allocations.decision("default/g9")?.external).toBeUndefined();
  });
});

describe("a pool that follows a prefix", () => {
  const home = (current?: string, former?: string) => {
    const stored = {
      current: `2001:db8:${current}::/64`,
      former: former ? { [`2001:db8:${former}::/64`]: 1 } : {},
    };
    const annotations = {
      "prefix-from": "eth0",
      "exclude-addresses": "::f0",
      ...(current && { "current-prefix": JSON.stringify(stored) }),
    };
    return pool("p", ["10.0.0.1-10.0.0.4", "::f0-::ff"], annotations);
  };

  test("keeps host parts and IPv4 addresses, and the old addresses for the grace period", () => {
    const allocations = running([home()]);
    apply(allocations, view("a1", dualStack), view("b2", dualStack));
    expect(state(allocations).b2).toBe("10.0.0.2 (p)");
    setPools(allocations, home("a"));
    apply(allocations, view("c3", { ...dualStack, ...asks({ loadBalancerIPs: "10.0.0.4,::f9" }) }));
    remove(allocations, "a1");
    const whileDown = restart([home("b", "a")], objects(allocations));
    expect(reasons(setPools(allocations, home("b", "a")))).toEqual(["PrefixChanged", "PrefixChanged"]);
    expect(state(allocations)).toEqual({
      b2: "10.0.0.2 2001:db8:b::f2 2001:db8:a::f2 (p)",
      c3: "10.0.0.4 2001:db8:b::f9 2001:db8:a::f9 (p)",
    });
    expect(state(whileDown)).toEqual(state(allocations));
    expectSameAfterRestart(allocations, home("b", "a"));
    expect(reasons(setPools(allocations, home("b")))).toEqual([]);
    expect(state(allocations).b2).toBe("10.0.0.2 2001:db8:b::f2 (p)");
  });

  test("takes nothing away while its stored prefix is missing", () => {
    const allocations = running([home("a")]);
    apply(allocations, view("a1", dualStack));
    expect(reasons([...setPools(allocations, home()), ...setPools(allocations, home("a"))])).toEqual([]);
    expectSameAfterRestart(allocations, home());
  });

  test("gets its lost prefix back from the statuses, with the former one", () => {
    const [a, b] = ["2001:db8:a::/64", "2001:db8:b::/64"];
    const allocations = running([home("a")]);
    apply(allocations, view("a1", dualStack));
    setPools(allocations, home("b", "a"));
    expect(reasons(setPools(allocations, home()))).toEqual([]);
    expect(state(allocations).a1).toBe("10.0.0.1 2001:db8:b::f1 2001:db8:a::f1 (p)");
    expectSameAfterRestart(allocations, home());
    const statuses = [["2001:db8:a::f2"], ...objects(allocations).map(({ ingress }) => ingress)];
    expect(restorePrefix(statuses, [], 1_000, 0)).toBeUndefined();
    const reports = [["2001:db8:9::/64", a, b]];
    const restored = choosePrefix(restorePrefix(statuses, reports, 1_000, 0), reports, 1_000, 0);
    expect(restored).toMatchObject({ current: b, former: { [a]: 1_000 } });
  });
});

describe("a DHCP pool", () => {
  const dhcp = (records?: DhcpRecords) =>
    pool("d", [], { dhcp: "eth0", ...(records && { "dhcp-leases": formatDhcpRecords(records) }) });
  const lease = { address: "10.0.9.7", server: "10.0.9.1", expiresAt: 9_000 };

  /** One round of the controller: stores the records for a report about the first Service. */
  function store(allocations: ServiceAllocations, report?: Omit<DhcpReport, "mac">, stranger?: string) {
    const before = allocations.allocator.pool("d") as Pool;
    const reports = report ? [{ mac: before.dhcp?.clients?.["default/a1"]?.mac ?? "", ...report }] : [];
    const records = dhcpRecordsOf(before, allocations, {
      seed: "uid",
      reports,
      strangerAt: () => stranger,
      nowMs: 0,
    });
    return { records, decisions: setPools(allocations, dhcp(records), lan({}, { autoAssign: false })) };
  }

  function leased(): ServiceAllocations {
    const allocations = running([dhcp()]);
    expect(reasons(apply(allocations, view("a1", asks({ "allow-shared-ip": "key" }))))).toEqual([]);
    expect(store(allocations).records).toEqual({
      "default/a1": { mac: expect.stringMatching(/^02:/), seed: "uid", clientId: "mac", hostName: "a1" },
    });
    expect(reasons(store(allocations, { lease }).decisions)).toEqual(["IPAllocated"]);
    return allocations;
  }

  test("keeps its place in the order of pools", () => {
    const allocations = running([dhcp({}), lan()]);
    apply(allocations, view("a1"));
    expect(allocations.decision("default/a1")?.pending?.code).toBe("dhcp.waiting");
  });

  test("keeps a lease while no speaker reports, through a restart, and without its annotation", () => {
    const allocations = leased();
    expectSameAfterRestart(allocations, dhcp(store(allocations).records));
    expect(reasons([...setPools(allocations, dhcp()), ...store(allocations).decisions])).toEqual([]);
    expect(state(allocations).a1).toBe("10.0.9.7 (d)");
  });

  test("keeps the lease of a Service that is skipped because of a bug", () => {
    const allocations = leased();
    const unreadable = view("a1", { ingress: [lease.address] });
    allocations.upsert(Object.defineProperty(unreadable, "labels", { get: () => undefined.labels }));
    expect([allocations.skipped("default/a1"), store(allocations, { lease }).records]).toMatchObject([
      { error: expect.any(TypeError) },
      { "default/a1": { lease } },
    ]);
  });

  test("ends a lease with the last Service that shares it", () => {
    const allocations = leased();
    apply(allocations, view("b2", { ...asks({ "allow-shared-ip": "key" }), ports: [] }));
    remove(allocations, "a1");
    store(allocations, { lease });
    expect(state(allocations)).toEqual({ b2: "10.0.9.7 (d)" });
    remove(allocations, "b2");
    expect(store(allocations, { lease }).records).toEqual({});
  });

  test("says why a lease is lost, and goes on asking", () => {
    const allocations = leased();
    const problem = reason("dhcp.expired", { address: lease.address, server: lease.server });
    expect(events(store(allocations, { problem }).decisions)[0]).toMatch(
      /Warning DHCPLeaseLost.*has expired/,
    );
    expect(allocations.decision("default/a1")).toMatchObject({ addresses: [], pending: problem });
    store(allocations, { lease });
    expect(state(allocations).a1).toBe("10.0.9.7 (d)");
  });

  test.each([
    ["another pool", "10.0.0.2", undefined, "dhcp.address-of-pool"],
    ["another host", lease.address, "02:00:00:00:00:99", "dhcp.address-in-use"],
  ])("declines an address of %s", (_, address, stranger, code) => {
    const allocations = leased();
    store(allocations, { lease: { ...lease, address } }, stranger);
    expect(store(allocations, { lease: { ...lease, address } }).records["default/a1"]).toMatchObject({
      decline: address,
      problem: { code },
    });
    expect(allocations.decision("default/a1")?.addresses).toEqual([]);
    expect(store(allocations, {}).records["default/a1"]).not.toHaveProperty("decline");
  });
});

test("in any order of these changes no address has two owners, none is lost by a request, and a restart changes nothing", () => {
  const address = fc.integer({ min: 1, max: 5 }).map((host) => `10.0.0.${host}`);
  const change = fc.oneof<fc.Arbitrary<Partial<ServiceView> | "delete">[]>(
    address.map((loadBalancerIP) => ({ loadBalancerIP })),
    fc.array(address, { maxLength: 2 }).map((externalIPs) => ({ externalIPs })),
    fc.constantFrom("1", "2", "3", "x").map((addresses) => asks({ addresses })),
    fc.constantFrom("p", "q", "").map((name) => asks({ "address-pool": name })),
    fc.constantFrom({ loadBalancerIP: "" }, "delete" as const),
  );
  const pools = [lan({ "external-ips": "announce" }), pool("q", ["10.0.0.5-10.0.0.6"])];
  const announced = (allocations: ServiceAllocations) =>
    Object.fromEntries(
      [...allocations.decisions()].map(({ service }) => [service, allocations.announced(service)?.addresses]),
    );
  fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.constantFrom("a1", "b2", "c3", "d4"), change), { size: "medium" }),
      (steps) => {
        const allocations = running(pools);
        for (const [name, step] of steps) {
          const served = [...allocations.decisions()].filter(({ addresses }) => addresses.length > 0);
          if (step === "delete") remove(allocations, name);
          else if (allocations.view(`default/${name}`)) edit(allocations, name, step);
          else apply(allocations, view(name, step));
          for (const { service } of served) expect(allocations.decision(service)?.addresses).not.toEqual([]);
          const held = [...allocations.decisions()].flatMap(({ addresses }) => addresses);
          const external = new Set(
            [...allocations.decisions()].flatMap((each) => each.external?.addresses ?? []),
          );
          expect(new Set([...held, ...external]).size).toBe(held.length + external.size);
          expect(announced(restart(pools, objects(allocations)))).toEqual(announced(allocations));
        }
      },
    ),
    { numRuns: 30, seed: 1 },
  );
});
