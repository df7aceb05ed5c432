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
import type { ServiceBook } from "./service_book.ts";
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

function edit(book: ServiceBook, name: string, change: Partial<ServiceView>): Decision[] {
  const before = book.view(`default/${name}`) as ServiceView;
  return apply(book, { ...before, ...change, annotations: { ...before.annotations, ...change.annotations } });
}

const setPools = (book: ServiceBook, ...pools: Pool[]) => settleWrites(book, book.setPools(pools));
const remove = (book: ServiceBook, name: string) => settleWrites(book, book.remove(`default/${name}`));
const reasons = (decisions: Decision[]) =>
  decisions.flatMap((each) => each.events.map((event) => event.reason));
const lan = (annotations = {}, spec = {}) => pool("p", ["10.0.0.1-10.0.0.4"], annotations, spec);

function expectSameAfterRestart(book: ServiceBook, ...pools: Pool[]): void {
  for (const services of permutations(objects(book)))
    expect(state(restart(pools, services))).toEqual(state(book));
}

describe("a Service keeps what works", () => {
  test("until the address that it requests is free", () => {
    const book = running([lan()]);
    apply(book, view("a1"), view("b2"));
    expect(events(edit(book, "a1", { loadBalancerIP: "10.0.0.2" }))).toEqual([
      expect.stringMatching(/Warning LoadBalancerFailed.*held by Service default\/b2/),
    ]);
    expect(state(book)).toEqual({ a1: "10.0.0.1 (p)", b2: "10.0.0.2 (p)" });
    expectSameAfterRestart(book, lan());
    expect(reasons(remove(book, "b2"))).toEqual(["ClearAssignment", "IPAllocated"]);
    expect(state(book)).toEqual({ a1: "10.0.0.2 (p)" });
  });

  test("until the pool that it requests has room", () => {
    const book = running([lan(), pool("q", ["10.0.1.1/32"])]);
    apply(book, view("a1"), view("b2", asks({ "address-pool": "q" })));
    edit(book, "a1", asks({ "address-pool": "q" }));
    expect(state(book).a1).toBe("10.0.0.1 (p)");
    remove(book, "b2");
    expect(state(book).a1).toBe("10.0.1.1 (q)");
  });

  test("Services that request each other's addresses swap them, and one that waits gets none of them", () => {
    const book = running([pool("p", ["10.0.0.1-10.0.0.3"], { "reuse-after": "1h" })]);
    apply(book, view("a1"), view("b2"), view("c3"), view("d4"));
    for (const [name, host] of Object.entries({ a1: 2, b2: 3, c3: 1 }))
      edit(book, name, { loadBalancerIP: `10.0.0.${host}` });
    expect(state(book)).toMatchObject({ a1: "10.0.0.2 (p)", b2: "10.0.0.3 (p)", c3: "10.0.0.1 (p)" });
  });

  test("a swap that one of them may not make changes nothing", () => {
    const book = running([lan({ reservations: "default/a1=10.0.0.1" })]);
    apply(book, view("a1"), view("b2"));
    edit(book, "b2", { loadBalancerIP: "10.0.0.1" });
    edit(book, "a1", { loadBalancerIP: "10.0.0.2" });
    expect(["a1", "b2"].map((name) => book.allocator.holdingOf(`default/${name}`)[0]?.text)).toEqual([
      "10.0.0.1",
      "10.0.0.2",
    ]);
    expect(state(book)).toEqual({ a1: "10.0.0.1 (p)", b2: "10.0.0.2 (p)" });
  });

  test("a move needs no room in the quota", () => {
    const book = running([lan({ "quota-per-namespace": "1" })]);
    apply(book, view("a1"));
    edit(book, "a1", { loadBalancerIP: "10.0.0.3" });
    expect(state(book).a1).toBe("10.0.0.3 (p)");
  });

  test("its IPv4 address, while pool and annotation get another IPv6 prefix one after the other", () => {
    const inPrefix = (prefix: string) => pool("p", ["10.0.0.0/30", `2001:db8:${prefix}::/120`]);
    const book = running([inPrefix("a")]);
    apply(
      book,
      view("a1", {
        ...dualStack,
        ipFamilyPolicy: "RequireDualStack",
        ...asks({ loadBalancerIPs: "10.0.0.2,2001:db8:a::2" }),
      }),
    );
    setPools(book, inPrefix("b"));
    expect(state(book).a1).toBe("10.0.0.2 (p)");
    expect(reasons(edit(book, "a1", asks({ loadBalancerIPs: "10.0.0.2,2001:db8:b::2" })))).toEqual([
      "IPAllocated",
    ]);
    expect(state(book).a1).toBe("10.0.0.2 2001:db8:b::2 (p)");
  });

  test.each([
    ["the Service", {}, { "ignore-load-balancer-ip": "true" }],
    ["the pool", { "ignore-load-balancer-ip": "true" }, {}],
  ])("spec.loadBalancerIP has no effect if %s says so", (_, ofPool, ofService) => {
    const book = running([lan(ofPool)]);
    const created = apply(book, view("a1", { loadBalancerIP: "203.0.113.9", ...asks(ofService) }));
    expect(reasons([...created, ...edit(book, "a1", { loadBalancerIP: "10.0.0.3" })])).toEqual([
      "IPAllocated",
    ]);
    expectSameAfterRestart(book, lan(ofPool));
    expect(state(book).a1).toBe("10.0.0.1 (p)");
    edit(book, "a1", asks({ "ignore-load-balancer-ip": "false" }));
    expect(state(book).a1).toBe("10.0.0.3 (p)");
  });
});

describe("several addresses", () => {
  test("are added and given up at the end, and a mistake in the number takes none away", () => {
    const book = running([lan()]);
    apply(book, view("a1", asks({ reserve: "true" })));
    edit(book, "a1", asks({ addresses: "3" }));
    expectSameAfterRestart(book, lan());
    expect(reasons(edit(book, "a1", asks({ addresses: "two" })))).toEqual(["UnknownAnnotation"]);
    expect(state(book).a1).toBe("10.0.0.1 10.0.0.2 10.0.0.3 (p)");
    expect(reasons(edit(book, "a1", asks({ addresses: "2" })))).toEqual(["ClearAssignment"]);
    expect(state(book).a1).toBe("10.0.0.1 10.0.0.2 (p)");
    edit(book, "a1", asks({ loadBalancerIPs: "10.0.0.4" }));
    expect(state(book).a1).toBe("10.0.0.4 10.0.0.2 (p)");
  });

  test("follow as they become free, after Services that have none", () => {
    const book = running([lan()]);
    expect(
      reasons(apply(book, view("a1"), view("b2"), view("c3", asks({ addresses: "3" })), view("d4"))),
    ).toContain("AdditionalAssignFailed");
    remove(book, "a1");
    remove(book, "b2");
    expect(state(book)).toEqual({ c3: "10.0.0.3 10.0.0.4 10.0.0.2 (p)", d4: "10.0.0.1 (p)" });
  });

  test("count for each family", () => {
    const book = running([pool("p", ["10.0.0.0/30", "fd00::/126"])]);
    apply(book, view("a1", { ...dualStack, ...asks({ addresses: "2" }) }));
    expect(state(book).a1).toBe("10.0.0.0 fd00:: 10.0.0.1 fd00::1 (p)");
  });
});

describe("spec.externalIPs", () => {
  const gateway = (more = {}) => view("g9", { type: "ClusterIP", externalIPs: ["10.0.0.1"], ...more });
  const announce = { "external-ips": "announce" };

  test("go to no other Service until they are removed", () => {
    const book = running([lan()]);
    apply(book, gateway(), view("a1"), view("b2", { loadBalancerIP: "10.0.0.1" }));
    expect(state(book)).toEqual({
      a1: "10.0.0.2 (p)",
      b2: "address 10.0.0.1 is in use by default/g9, in spec.externalIPs or from another load balancer",
      g9: "-",
    });
    expectSameAfterRestart(book, lan());
    apply(book, view("g9", { type: "ClusterIP" }));
    expect(state(book).b2).toBe("10.0.0.1 (p)");
  });

  test("take nothing from a Service that has the address, and are announced once it is gone", () => {
    const book = running([lan(announce)]);
    apply(book, view("a1"));
    expect(reasons(apply(book, gateway()))).toEqual(["AddressKept", "ExternalIPNotAnnounced"]);
    expect(book.announced("default/g9")?.addresses).toEqual([]);
    remove(book, "a1");
    expect(book.announced("default/g9")).toMatchObject({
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
    const book = running([lan(announce)]);
    apply(book, gateway());
    expect(reasons(setPools(book, lan(annotations, spec)))).toEqual(["ExternalIPNotAnnounced"]);
    expect(book.decision("default/g9")?.external).toBeUndefined();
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
    const book = running([home()]);
    apply(book, view("a1", dualStack), view("b2", dualStack));
    expect(state(book).b2).toBe("10.0.0.2 (p)");
    setPools(book, home("a"));
    apply(book, view("c3", { ...dualStack, ...asks({ loadBalancerIPs: "10.0.0.4,::f9" }) }));
    remove(book, "a1");
    const whileDown = restart([home("b", "a")], objects(book));
    expect(reasons(setPools(book, home("b", "a")))).toEqual(["PrefixChanged", "PrefixChanged"]);
    expect(state(book)).toEqual({
      b2: "10.0.0.2 2001:db8:b::f2 2001:db8:a::f2 (p)",
      c3: "10.0.0.4 2001:db8:b::f9 2001:db8:a::f9 (p)",
    });
    expect(state(whileDown)).toEqual(state(book));
    expectSameAfterRestart(book, home("b", "a"));
    expect(reasons(setPools(book, home("b")))).toEqual([]);
    expect(state(book).b2).toBe("10.0.0.2 2001:db8:b::f2 (p)");
  });

  test("takes nothing away while its stored prefix is missing", () => {
    const book = running([home("a")]);
    apply(book, view("a1", dualStack));
    expect(reasons([...setPools(book, home()), ...setPools(book, home("a"))])).toEqual([]);
    expectSameAfterRestart(book, home());
  });

  test("gets its lost prefix back from the statuses, with the former one", () => {
    const [a, b] = ["2001:db8:a::/64", "2001:db8:b::/64"];
    const book = running([home("a")]);
    apply(book, view("a1", dualStack));
    setPools(book, home("b", "a"));
    expect(reasons(setPools(book, home()))).toEqual([]);
    expect(state(book).a1).toBe("10.0.0.1 2001:db8:b::f1 2001:db8:a::f1 (p)");
    expectSameAfterRestart(book, home());
    const statuses = [["2001:db8:a::f2"], ...objects(book).map(({ ingress }) => ingress)];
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
  function store(book: ServiceBook, report?: Omit<DhcpReport, "mac">, stranger?: string) {
    const before = book.allocator.pool("d") as Pool;
    const reports = report ? [{ mac: before.dhcp?.clients?.["default/a1"]?.mac ?? "", ...report }] : [];
    const records = dhcpRecordsOf(before, book, {
      seed: "uid",
      reports,
      strangerAt: () => stranger,
      nowMs: 0,
    });
    return { records, decisions: setPools(book, dhcp(records), lan({}, { autoAssign: false })) };
  }

  function leased(): ServiceBook {
    const book = running([dhcp()]);
    expect(reasons(apply(book, view("a1", asks({ "allow-shared-ip": "key" }))))).toEqual([]);
    expect(store(book).records).toEqual({
      "default/a1": { mac: expect.stringMatching(/^02:/), seed: "uid", clientId: "mac", hostName: "a1" },
    });
    expect(reasons(store(book, { lease }).decisions)).toEqual(["IPAllocated"]);
    return book;
  }

  test("keeps its place in the order of pools", () => {
    const book = running([dhcp({}), lan()]);
    apply(book, view("a1"));
    expect(book.decision("default/a1")?.pending?.code).toBe("dhcp.waiting");
  });

  test("keeps a lease while no speaker reports, through a restart, and without its annotation", () => {
    const book = leased();
    expectSameAfterRestart(book, dhcp(store(book).records));
    expect(reasons([...setPools(book, dhcp()), ...store(book).decisions])).toEqual([]);
    expect(state(book).a1).toBe("10.0.9.7 (d)");
  });

  test("keeps the lease of a Service that is skipped because of a bug", () => {
    const book = leased();
    const unreadable = view("a1", { ingress: [lease.address] });
    book.upsert(Object.defineProperty(unreadable, "labels", { get: () => undefined.labels }));
    expect([book.skipped("default/a1"), store(book, { lease }).records]).toMatchObject([
      { error: expect.any(TypeError) },
      { "default/a1": { lease } },
    ]);
  });

  test("ends a lease with the last Service that shares it", () => {
    const book = leased();
    apply(book, view("b2", { ...asks({ "allow-shared-ip": "key" }), ports: [] }));
    remove(book, "a1");
    store(book, { lease });
    expect(state(book)).toEqual({ b2: "10.0.9.7 (d)" });
    remove(book, "b2");
    expect(store(book, { lease }).records).toEqual({});
  });

  test("says why a lease is lost, and goes on asking", () => {
    const book = leased();
    const problem = reason("dhcp.expired", { address: lease.address, server: lease.server });
    expect(events(store(book, { problem }).decisions)[0]).toMatch(/Warning DHCPLeaseLost.*has expired/);
    expect(book.decision("default/a1")).toMatchObject({ addresses: [], pending: problem });
    store(book, { lease });
    expect(state(book).a1).toBe("10.0.9.7 (d)");
  });

  test.each([
    ["another pool", "10.0.0.2", undefined, "dhcp.address-of-pool"],
    ["another host", lease.address, "02:00:00:00:00:99", "dhcp.address-in-use"],
  ])("declines an address of %s", (_, address, stranger, code) => {
    const book = leased();
    store(book, { lease: { ...lease, address } }, stranger);
    expect(store(book, { lease: { ...lease, address } }).records["default/a1"]).toMatchObject({
      decline: address,
      problem: { code },
    });
    expect(book.decision("default/a1")?.addresses).toEqual([]);
    expect(store(book, {}).records["default/a1"]).not.toHaveProperty("decline");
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
  const announced = (book: ServiceBook) =>
    Object.fromEntries(
      [...book.decisions()].map(({ service }) => [service, book.announced(service)?.addresses]),
    );
  fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.constantFrom("a1", "b2", "c3", "d4"), change), { size: "medium" }),
      (steps) => {
        const book = running(pools);
        for (const [name, step] of steps) {
          const served = [...book.decisions()].filter(({ addresses }) => addresses.length > 0);
          if (step === "delete") remove(book, name);
          else if (book.view(`default/${name}`)) edit(book, name, step);
          else apply(book, view(name, step));
          for (const { service } of served) expect(book.decision(service)?.addresses).not.toEqual([]);
          const held = [...book.decisions()].flatMap(({ addresses }) => addresses);
          const external = new Set([...book.decisions()].flatMap((each) => each.external?.addresses ?? []));
          expect(new Set([...held, ...external]).size).toBe(held.length + external.size);
          expect(announced(restart(pools, objects(book)))).toEqual(announced(book));
        }
      },
    ),
    { numRuns: 30, seed: 1 },
  );
});
