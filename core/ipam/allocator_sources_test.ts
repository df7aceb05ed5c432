/** Addresses that do not simply come from a range: external IPs, exchanges, leases and prefixes. */
import { describe, expect, test } from "bun:test";
import { limits, type Pool, parseConfig, poolAnnotations } from "#core/config/mod.ts";
import { annotated, none } from "#core/config/testing/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
import type { Allocation, Allocator, Refusal } from "./mod.ts";
import {
  address,
  claimant,
  ipv4,
  ipv6,
  pool,
  preferDual6,
  requireDual,
  reservation,
  sharing,
  show,
  withPools,
} from "./testing/fixtures.ts";

const lan = ["10.0.0.1-10.0.0.9"];
const [web, dns] = [claimant("web"), claimant("dns")];
const [one, two] = [address("10.0.0.1"), address("10.0.0.2")];
const outcome = (result: Allocation | Refusal): string => ("why" in result ? result.why.code : show(result));
const held = (allocator: Allocator): string[] =>
  [web, dns].map(({ service }) => allocator.addressesOf(service).map(formatAddress).join());
const withQuota = (others: number, byNamespace = {}): Allocator =>
  withPools(pool("lan", lan, { policy: { quota: { byNamespace, others } } }));

function parsed(annotations: Record<string, string>, addresses: string[] = []): Pool {
  const { config } = parseConfig({
    ...none,
    pools: [annotated("IPAddressPool", annotations, { addresses })],
  });
  return { ...(config.pools[0] ?? expect.unreachable()), name: "home" };
}

describe("an external IP", () => {
  test("is kept from other Services until it is removed, also after a change of the pools", () => {
    const allocator = withPools();
    allocator.reservations.setExternal(reservation("default/dns=10.0.0.1"), dns);
    allocator.setPools([pool("lan", lan)]);
    expect([allocator.reservations.hasExternal, allocator.reservations.externalUsers(one)]).toEqual([
      true,
      ["default/dns"],
    ]);
    expect(outcome(allocator.allocateExactly(web, [one]))).toBe("external.reserved");
    expect(show(allocator.allocate(web, ipv4))).toBe("lan: 10.0.0.2");
    expect(allocator.reservations.setExternal({ service: dns.service, addresses: [] })).toEqual([
      { address: one, pool: "lan" },
    ]);
    expect([allocator.reservations.hasExternal, allocator.reservations.externalUsers(one)]).toEqual([
      false,
      [],
    ]);
  });

  test("stays with the Service that had the address before", () => {
    const allocator = withPools(pool("lan", lan));
    allocator.allocate(web, ipv4);
    allocator.reservations.setExternal(reservation("default/dns=10.0.0.1"), dns);
    expect(allocator.holdingOf(web.service).map((part) => allocator.grace(part, web.service))).toEqual([
      "external.kept",
    ]);
    expect(allocator.externalRefusal(dns, one)).toBeDefined();
  });

  test.each([
    [0, {}, "pool.quota"],
    [0, { default: 1 }, undefined],
    [1, { default: 0 }, "pool.quota"],
    [1, {}, undefined],
  ])("under a quota of %d, by namespace %j, is refused with %p", (others, byNamespace, code) => {
    expect<unknown>(withQuota(others, byNamespace).externalRefusal(web, one)?.code).toBe(code);
  });
});

describe("a Service that asks for another address", () => {
  test.each([
    ["10.0.0.1", true, ["10.0.0.2", "10.0.0.1"]],
    ["10.9.9.9", false, ["10.0.0.1", "10.0.0.2"]],
  ])("exchanges with one that asks for %s: %p", (wanted, isDone, after) => {
    const allocator = withPools(pool("lan", lan, { policy: { reuseAfterMs: 60_000 } }));
    for (const each of [web, dns]) allocator.allocate(each, ipv4);
    const openings = allocator.exchange([
      { claimant: web, addresses: [two] },
      { claimant: dns, addresses: [address(wanted)] },
    ]);
    expect([openings !== undefined, held(allocator)]).toEqual([isDone, [...after]]);
  });

  test("gets it within a full quota only if its own address becomes free", () => {
    const allocator = withQuota(1);
    const sharer = claimant("web", sharing("key"));
    allocator.allocate(sharer, ipv4);
    expect(outcome(allocator.allocateExactly(sharer, [one, two]))).toBe("pool.quota");
    expect(outcome(allocator.allocateExactly(sharer, [two]))).toBe("lan: 10.0.0.2");
    allocator.allocate(claimant("dns", sharing("key", ["53/UDP"])), ipv4);
    expect(held(allocator)).toEqual(["10.0.0.2", "10.0.0.2"]);
    expect(outcome(allocator.allocateExactly(sharer, [one]))).toBe("pool.quota");
  });

  test("gets its next reserved address as a further one", () => {
    const allocator = withPools(
      pool("lan", lan, { policy: { reservations: [reservation("default/web=10.0.0.5,10.0.0.7")] } }),
    );
    allocator.allocate(web, ipv4);
    expect(show(allocator.extend(web, "ipv4"))).toBe("lan: 10.0.0.5 10.0.0.7");
  });
});

describe("a pool of DHCP leases", () => {
  const leased = (clients: object): Pool =>
    parsed({ [poolAnnotations.dhcp.name]: "eth0", [poolAnnotations.leases.name]: JSON.stringify(clients) });
  const mac = "02:00:00:00:00:01";

  test.each([
    [ipv4, "dhcp.waiting"],
    [preferDual6, "dhcp.waiting"],
    [ipv6, "lan: fd00::1"],
    [requireDual, "lan: 10.0.0.1 fd00::1"],
  ])("before another pool, for %j: %s", (families, expected) => {
    const allocator = withPools(leased({}), pool("lan", [...lan, "fd00::1-fd00::9"]));
    expect(outcome(allocator.allocate(web, families))).toBe(expected);
  });

  test("says why a lease is missing or gone", () => {
    const allocator = withPools(
      leased({ "default/web": { mac, problem: { code: "dhcp.refused", params: { server: "10.0.0.254" } } } }),
    );
    expect(outcome(allocator.allocate(web, ipv4))).toBe("dhcp.refused");
    expect([web, dns].map((each) => allocator.adopt(each, [one], "home").refused[0]?.why.code)).toEqual([
      "dhcp.refused",
      "dhcp.ended",
    ]);
  });

  test("takes no new client beyond its limit", () => {
    const clients = Array.from({ length: limits.leasesMax }, (_, index) => [`default/s${index}`, { mac }]);
    const allocator = withPools(leased(Object.fromEntries(clients)));
    expect(outcome(allocator.allocate(claimant("s0"), ipv4))).toBe("dhcp.waiting");
    expect(allocator.allocate(web, ipv4).trace).toMatchObject([
      { verdict: "skipped", why: { code: "pool.dhcp-limit" } },
    ]);
  });
});

describe("a pool that follows a prefix", () => {
  const source = { [poolAnnotations.prefixFrom.name]: "eth0" };
  const state = {
    [poolAnnotations.currentPrefix.name]: JSON.stringify({ current: "2001:db8::/64", former: {}, seen: [] }),
  };

  test("gives nothing while the prefix is unknown", () => {
    expect(withPools(parsed(source, ["::10-::20"])).allocate(web, ipv6).trace).toMatchObject([
      { verdict: "blocked", why: { code: "prefix.unknown" } },
    ]);
  });

  test.each([
    ["::10", undefined, "2001:db8::10"],
    ["2001:db8:1::10", "home", "2001:db8::10"],
    ["2001:db8:1::10", undefined, "2001:db8:1::10"],
    ["::99", "home", "::99"],
    ["fd00::10", "home", "fd00::10"],
    ["0.0.0.16", "home", "0.0.0.16"],
  ])("%s in the pool %p means %s", (text, name, expected) => {
    const allocator = withPools(
      pool("fixed", ["fd00::/120"]),
      parsed({ ...source, ...state }, ["::10-::20"]),
    );
    expect(formatAddress(allocator.inCurrentPrefix(address(text), name))).toBe(expected);
  });
});

test("automatic pools are those that serve the Service unasked, pinned ones first", () => {
  const allocator = withPools(
    pool("any", lan),
    pool("manual", ["10.0.1.0/24"], { autoAssign: false }),
    pool("ours", ["10.0.2.0/24"], { serviceAllocation: { namespaces: ["default"] } }),
    pool("theirs", ["10.0.3.0/24"], { serviceAllocation: { namespaces: ["shop"] } }),
  );
  expect(allocator.automaticPools(web).map(({ name }) => name)).toEqual(["ours", "any"]);
});
