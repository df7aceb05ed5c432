/** What the allocator tells its callers and the console about pools. */
import { expect, test } from "bun:test";
import { formatAddress } from "#core/net/mod.ts";
import {
  address,
  claimant,
  ipv4,
  pool,
  preferDual,
  requireDual,
  reservation,
  show,
  withPools,
} from "./testing/fixtures.ts";

const dual = pool("p", ["10.0.0.0/30", "fd00::/126"]);
const keeping = (...ranges: string[]) => pool("p", ranges, { policy: { onRemoval: "keep" } });

test("a dual-stack Service counts once, and its addresses keep the order of its status", () => {
  const allocator = withPools(dual);
  for (const texts of [["fd00::1"], ["10.0.0.1", "fd00::1"], ["fd00::1", "10.0.0.1"]]) {
    expect(allocator.adopt(claimant("a"), texts.map(address)).openings).toEqual([]);
    expect(allocator.addressesOf("default/a").map(formatAddress)).toEqual(texts);
    expect(allocator.poolUse("p")?.services).toBe(1);
  }
});

test("addresses kept outside a pool are counted and listed in order, until they are released", () => {
  const allocator = withPools(dual);
  allocator.allocate(claimant("a"), requireDual);
  allocator.setPools([keeping("10.0.0.2/31")]);
  allocator.allocate(claimant("b"), ipv4);
  expect(allocator.poolUse("p")?.kept).toEqual({ ipv4: 1, ipv6: 1 });
  expect(allocator.heldIn("p").map(({ kept }) => kept)).toEqual(["outside", undefined, "outside"]);
  expect(allocator.heldIn("q")).toEqual([]);
  expect(allocator.holdingOf("default/a").map((part) => allocator.grace(part, "default/a"))).toEqual([
    "address.kept-removed",
    "address.kept-removed",
  ]);
  expect(allocator.setPools([keeping("10.0.0.2/31")])).toEqual({
    changed: false,
    touched: new Set(),
  });
  allocator.release("default/a");
  expect(allocator.heldIn("p")).toHaveLength(1);
});

test("a rejected pool is the reason for a Service that waits, or that needs a second family", () => {
  const allocator = withPools(dual);
  allocator.allocate(claimant("a"), ipv4);
  allocator.setPools([], new Set(["p"]));
  expect(allocator.setPools([], new Set(["q", "p"])).changed).toBe(true);
  const why = { code: "pool.held", params: { pool: "p" } } as const;
  expect(allocator.allocate(claimant("b"), ipv4)).toMatchObject({ why });
  expect(allocator.extend(claimant("a"), "ipv6")).toEqual({
    why,
    trace: [{ stage: "pool", subject: "p", verdict: "blocked", why }],
    waitsFor: { pools: ["p"], addresses: [] },
  });
  expect(allocator.holdingOf("default/a").map((part) => allocator.grace(part, "default/a"))).toEqual([
    "address.kept-pool-held",
  ]);
});

test("the allocator is idle only without pools in force, rejected or kept", () => {
  const [empty, working, rejected, kept] = [withPools(), withPools(dual), withPools(), withPools()];
  rejected.setPools([], new Set(["p"]));
  for (const allocator of [working, kept]) allocator.keepRemoved("p");
  expect(
    [empty, working, rejected, kept].map((each) => [each.isIdle, each.hasPools, each.outlives("p")]),
  ).toEqual([
    [true, false, false],
    [false, true, false],
    [false, false, false],
    [false, false, true],
  ]);
});

test("among() keeps the addresses that a request could get", () => {
  const allocator = withPools(dual, pool("manual", ["10.0.1.0/30"], { autoAssign: false }));
  const all = ["10.0.0.1", "10.0.1.1", "10.0.2.1"].map(address);
  expect([allocator.among(all), allocator.among(all, "manual")]).toEqual([all.slice(0, 1), all.slice(1, 2)]);
});

test.each([
  ["autoAssign", { ...dual, autoAssign: false }, [], 4n],
  ["one of its ranges", pool("p", ["10.0.0.0/30", "fd00::/125"]), [], 8n],
  ["the number of ranges", pool("p", ["10.0.0.0/30"]), [], 0n],
  ["on-removal", keeping("10.0.0.0/30", "fd00::/126"), ["default/a"], 4n],
])("an edit of %s is a change", (_, edited, touched, ipv6Total) => {
  const allocator = withPools(dual);
  allocator.allocate(claimant("a"), ipv4);
  expect(allocator.setPools([edited])).toEqual({ changed: true, touched: new Set(touched) });
  expect(allocator.poolUse("p")?.total.ipv6).toBe(ipv6Total);
});

test("the trace has each pool by priority, with why it was skipped", () => {
  const ranked = (name: string, priority: number, ...ranges: string[]) =>
    pool(name, ranges, { serviceAllocation: { priority } });
  const allocator = withPools(ranked("a", 0, "10.0.0.0/30", "fd00::/126"), ranked("z", 9, "10.0.1.0/30"));
  expect(allocator.allocate(claimant("a"), preferDual).trace).toMatchObject([
    {
      stage: "pool",
      subject: "z",
      verdict: "skipped",
      why: { code: "pool.one-family-only", params: { family: "IPv4" } },
    },
    { subject: "a", verdict: "chosen" },
  ]);
});

test("the reason of a full pool follows its reservations, and counts one family", () => {
  const allocator = withPools(pool("p", ["10.0.0.0/31", "fd00::/126"], { policy: { reuseAfterMs: 1_000 } }));
  allocator.allocate(claimant("a"), requireDual);
  allocator.release("default/a");
  for (const reserved of [1, 2]) {
    allocator.reservations.record(reservation(`default/r${reserved}=10.0.0.${2 - reserved}`));
    expect(allocator.allocate(claimant("b"), ipv4).trace).toMatchObject([
      { verdict: "skipped", why: { params: { reserved, cooling: 2 - reserved } } },
    ]);
  }
});

test("a request outside the pools names eight ranges, and waits for that address", () => {
  const allocator = withPools(
    pool(
      "p",
      Array.from({ length: 10 }, (_, index) => `10.0.${index}.0/24`),
    ),
  );
  const refusal = allocator.allocateExactly(claimant("a"), [address("10.9.9.9")]);
  expect(show(refusal)).toContain("10.0.7.0/24 (p), and 2 more");
  expect(refusal).toMatchObject({ trace: [], waitsFor: { pools: [], addresses: ["10.9.9.9"] } });
});

test("the cells of a map cover the range without a gap, and only single addresses have a holder", () => {
  const allocator = withPools(pool("p", ["10.0.0.0-10.0.0.9"]));
  allocator.allocate(claimant("a"), ipv4);
  const cell = (first: number, last: number) => ({
    first: address(`10.0.0.${first}`),
    last: address(`10.0.0.${last}`),
  });
  expect(allocator.cells("p", 3).cells).toStrictEqual([
    { ...cell(0, 3), size: 4n, used: 1, state: "used" },
    { ...cell(4, 7), size: 4n, used: 0, state: "free" },
    { ...cell(8, 9), size: 2n, used: 0, state: "free" },
  ]);
  expect(allocator.cells("missing", 3).cells).toEqual([]);
});

test("avoidBuggyIPs leaves IPv6 addresses alone", () => {
  const allocator = withPools({ ...dual, avoidBuggyIPs: true });
  expect(show(allocator.allocate(claimant("a"), requireDual))).toBe("p: 10.0.0.1 fd00::");
  expect(allocator.poolUse("p")?.total).toEqual({ ipv4: 3n, ipv6: 4n });
});
