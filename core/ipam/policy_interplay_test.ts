/** Where the policies of a pool meet each other, sharing and edits of the pool. */
import { describe, expect, test } from "bun:test";
import type { Pool, PoolPolicy } from "#core/config/mod.ts";
import type { Allocator, Claimant } from "./mod.ts";
import {
  address,
  claimant,
  ipv4,
  pool,
  range,
  reservation,
  sharing,
  show,
  withPools,
} from "./testing/fixtures.ts";

const at = (last: number) => address(`10.0.0.${last}`);
const withPolicy = (policy: Partial<PoolPolicy>): Pool =>
  pool("p", ["10.0.0.1-10.0.0.2", "10.0.0.5-10.0.0.6"], { policy });
const reserving = (...texts: string[]) => ({
  reservations: texts.map((text) => reservation(`default/${text}`)),
});
const excluding = (...texts: string[]) => ({ excluded: texts.map(range) });
const port = (number: number) => sharing("key", [`${number}/TCP`]);

/** The last part of the address, or the code of the refusal. */
function give(
  allocator: Allocator,
  name: string,
  options: Partial<Claimant> = {},
  wanted?: number,
): number | string {
  const who = claimant(name, options);
  const result = wanted ? allocator.allocateExactly(who, [at(wanted)]) : allocator.allocate(who, ipv4);
  return "why" in result ? result.why.code : Number(show(result).split(".").at(-1));
}

describe("exclusions", () => {
  test("count only where they overlap a range, and follow each edit", () => {
    const allocator = withPools();
    const counts = ["10.0.0.0-10.0.0.5", "10.0.0.2-10.0.0.5", "10.0.0.2-10.0.0.9", "::/64"].map((text) => {
      allocator.setPools([withPolicy(excluding(text))]);
      return allocator.poolUse("p")?.excluded;
    });
    expect(counts).toEqual([3n, 2n, 3n, 0n].map((count) => ({ ipv4: count, ipv6: 0n })));
  });

  test("close a held address to sharers, until they are lifted", () => {
    const allocator = withPools(withPolicy({}));
    give(allocator, "a", port(1));
    allocator.setPools([withPolicy(excluding("10.0.0.0/30"))]);
    expect(allocator.holdersOf(at(1))?.kept).toBe("excluded");
    expect([give(allocator, "a", port(1), 1), give(allocator, "b", port(2)), give(allocator, "c")]).toEqual([
      1, 5, 6,
    ]);
    expect([...allocator.setPools([withPolicy({})]).touched]).toEqual(["default/a"]);
    expect(allocator.poolUse("p")?.kept).toEqual({ ipv4: 0, ipv6: 0 });
    expect([give(allocator, "d"), give(allocator, "e", port(2))]).toEqual([2, 1]);
  });
});

describe("reservations", () => {
  test("that end free the address, also in a range that was full", () => {
    const allocator = withPools(withPolicy({}));
    for (const name of ["a", "b"]) allocator.reservations.record(reservation(`default/${name}=10.0.0.1`));
    expect([give(allocator, "c"), give(allocator, "d")]).toEqual([2, 5]);
    allocator.reservations.record({ service: "default/a", addresses: [] });
    expect([1, 6, 9].map((last) => allocator.reservedFor(at(last)))).toEqual([["default/b"], [], []]);
    expect([allocator.poolUse("p")?.reserved.ipv4, allocator.holdersOf(at(1))]).toEqual([1, undefined]);
    expect(allocator.reservations.record({ service: "default/b", addresses: [] })).toEqual([
      { address: at(1), pool: "p" },
    ]);
    expect([allocator.poolUse("p")?.reserved.ipv4, give(allocator, "e")]).toEqual([0, 1]);
  });

  test("of the pool come before those that Services recorded", () => {
    const allocator = withPools(withPolicy(reserving("a=10.0.0.5")));
    for (const text of ["b=10.0.0.5", "c=10.0.0.6", "d=10.9.9.9"])
      allocator.reservations.record(reservation(`default/${text}`));
    expect(["b", "c", "d", "a"].map((name) => give(allocator, name))).toEqual([1, 6, 2, 5]);
    expect(allocator.reservations.record({ service: "default/d", addresses: [] })).toEqual([]);
  });

  test("of a held address leave it to its holder, and keep sharers away while they last", () => {
    const allocator = withPools(withPolicy({}));
    give(allocator, "a", port(1));
    expect([...allocator.setPools([withPolicy(reserving("x=10.0.0.1"))]).touched]).toEqual(["default/a"]);
    expect(allocator.poolUse("p")?.reserved.ipv4).toBe(0);
    expect([give(allocator, "b", port(2), 1), give(allocator, "b", port(2))]).toEqual([
      "address.reserved",
      2,
    ]);
    allocator.setPools([withPolicy({})]);
    expect([give(allocator, "c"), give(allocator, "d", port(2))]).toEqual([5, 1]);
  });

  test("are open to sharers once the owner has the address", () => {
    const allocator = withPools(withPolicy(reserving("a=10.0.0.5")));
    expect([give(allocator, "a", port(1)), give(allocator, "b", port(2), 5)]).toEqual([5, 5]);
    expect(allocator.grace({ address: at(5), text: "10.0.0.5", pool: "p" }, "default/a")).toBeUndefined();
  });

  test.each([
    ["p", "p: 10.0.0.5"],
    ["q", "q: 10.0.1.0"],
  ])("apply only in the requested pool: %s", (name, result) => {
    const allocator = withPools(withPolicy(reserving("a=10.0.0.5")), pool("q", ["10.0.1.0/30"]));
    expect(show(allocator.allocate(claimant("a"), ipv4, name))).toBe(result);
  });
});

describe("a cool-down", () => {
  const cooling = { reuseAfterMs: 1_000 };
  function released(...pools: Pool[]): Allocator {
    const allocator = withPools(...pools);
    for (const [name, last] of [
      ["a", 1],
      ["b", 2],
    ] as const) {
      give(allocator, name, {}, last);
      allocator.release(`default/${name}`);
    }
    return allocator;
  }

  test("ends for all its addresses, and the last holder still gets its address back", () => {
    const allocator = released(withPolicy(cooling));
    expect(allocator.tick(1_000)).toHaveLength(2);
    expect(["b", "x", "y", "z"].map((name) => give(allocator, name))).toEqual([2, 5, 6, 1]);
  });

  test("ends with a reservation, when the holder asks for its address, or with the annotation", () => {
    const allocator = released(withPolicy(cooling));
    allocator.reservations.record(reservation("default/x=10.0.0.1"));
    expect(give(allocator, "b", {}, 2)).toBe(2);
    allocator.release("default/b", { isTentative: true });
    expect(allocator.poolUse("p")?.cooling.ipv4).toBe(0);
    const edited = released(withPolicy(cooling));
    edited.setPools([withPolicy({})]);
    expect(give(edited, "c", {}, 1)).toBe(1);
  });

  test("goes on when the pool is renamed", () => {
    const allocator = released(withPolicy(cooling));
    allocator.setPools([{ ...withPolicy(cooling), name: "q" }]);
    expect(give(allocator, "c")).toBe(5);
  });

  test("does not make a pool assign automatically", () => {
    const allocator = released({ ...withPolicy(cooling), autoAssign: false });
    expect(give(allocator, "b")).toBe("pool.not-auto-assign");
    expect(show(allocator.allocate(claimant("b"), ipv4, "p"))).toBe("p: 10.0.0.2");
  });

  test.each([
    [500, 900],
    [900, 500],
  ])("of %d and %d ms in two pools is next due after 500", (first, second) => {
    const pools = [first, second].map((reuseAfterMs, index) =>
      pool(`p${index}`, [`10.0.0.${index + 1}/32`], { policy: { reuseAfterMs } }),
    );
    expect(released(...pools).nextDeadline()).toBe(500);
  });
});

describe("a namespace at its quota", () => {
  const quota = { byNamespace: { default: 2 } };
  function full(): Allocator {
    const allocator = withPools(withPolicy({ quota, ...reserving("x=10.0.0.2") }));
    give(allocator, "a", port(1), 5);
    give(allocator, "b", port(2), 6);
    return allocator;
  }

  test("can still share its own addresses, the lowest with room first", () => {
    const allocator = full();
    expect(["c", "d", "e"].map((name) => give(allocator, name, port(3)))).toEqual([5, 6, "pool.quota"]);
    expect(give(allocator, "f", port(4), 6)).toBe(6);
  });

  test("gets neither a reserved nor a requested address, and waits for the pool", () => {
    expect(give(full(), "x")).toBe("pool.quota");
    expect(full().allocateExactly(claimant("c"), [at(1)])).toMatchObject({
      trace: [],
      waitsFor: { pools: ["p"], addresses: ["10.0.0.1"] },
    });
  });

  test("is listed by name with the others, as long as it holds an address", () => {
    const allocator = full();
    for (const namespace of ["shop", "blog"])
      give(allocator, "", { namespace, service: `${namespace}/web`, ...sharing("other", [namespace]) });
    expect(allocator.poolUse("p")?.quotas.map(({ namespace }) => namespace)).toEqual([
      "blog",
      "default",
      "shop",
    ]);
    for (const service of ["shop/web", "blog/web"]) allocator.release(service);
    expect(allocator.poolUse("p")?.quotas).toEqual([{ namespace: "default", held: 2, limit: 2 }]);
    allocator.setPools([pool("p", ["10.0.0.0/24"])]);
    expect(allocator.poolUse("p")?.quotas).toEqual([]);
  });

  test("waits apart from other namespaces, and a Service with a reservation apart from all", () => {
    expect(["x", "c"].map((name) => full().claimantKey(claimant(name)))).toEqual(["default/x", "default"]);
    expect(withPools(withPolicy({})).claimantKey(claimant("c"))).toBe("");
  });
});

describe("a shared address", () => {
  test("is offered again when it is taken, and when its holder changes ports or key", () => {
    const allocator = withPools(withPolicy({}));
    const openings = [{ address: at(1), pool: "p" }];
    expect(allocator.allocate(claimant("a", port(1)), ipv4)).toMatchObject({ openings });
    const changes = [
      port(1),
      port(2),
      sharing("key", ["2/TCP", "3/TCP"]),
      sharing("key", ["2/TCP", "4/TCP"]),
      sharing("new", ["2/TCP", "4/TCP"]),
    ];
    expect(changes.map((change) => allocator.adopt(claimant("a", change), [at(1)]).openings)).toEqual([
      [],
      ...Array(4).fill(openings),
    ]);
    expect(give(allocator, "b", sharing("new"))).toBe(1);
    expect(allocator.adopt(claimant("b", sharing("new")), [at(1)]).refused).toEqual([]);
  });

  test("can be shared after its pool was renamed and a neighbour was released", () => {
    const allocator = withPools(withPolicy({}));
    for (const name of ["a", "b"]) give(allocator, name, port(1));
    allocator.setPools([{ ...withPolicy({}), name: "q" }]);
    allocator.release("default/b");
    expect(give(allocator, "c", port(2))).toBe(1);
  });
});
