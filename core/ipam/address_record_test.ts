import { describe, expect, test } from "bun:test";
import { rememberedAddressesMax } from "./address_memory.ts";
import { formatAddressRecord, parseAddressRecord, ServiceAllocations } from "./mod.ts";
import { apply, asks, dualStack, objects, pool, running, settleWrites, state, view } from "./testing/mod.ts";

const lan = pool("lan", ["10.0.0.1-10.0.0.4", "2001:db8::1-2001:db8::4"]);
const noon = Date.parse("2027-01-09T12:00:00Z");
const at = (wallMs) => ({ wallMs, steadyMs: 0 });
const textOf = ({ allocator }, now = at(noon)) =>
  formatAddressRecord(allocator.record.remembered(), now).text;

function restarted(text, pools, views = [], now = at(noon)) {
  const allocations = new ServiceAllocations();
  allocations.remember(parseAddressRecord(text, now).entries);
  for (const each of views) allocations.upsert(each);
  allocations.setPools(pools);
  settleWrites(allocations, allocations.startAllocating());
  return allocations;
}

/** Every later release must read this text. */
const format1 = `10.0.0.2 default/old released 2027-01-09T11:00:00Z
10.0.0.1 default/cart released 2027-01-09T11:59:00Z lost-from=lan
10.0.0.3 default/tcp,default/udp in-use
`;

describe("format 1", () => {
  test("is written as it was read", () => {
    const { entries, unreadable } = parseAddressRecord(format1, at(noon));
    expect([formatAddressRecord(entries, at(noon)).text, unreadable]).toEqual([format1, []]);
  });

  test("gives other Services the unused address first, and then the one released longest ago", () => {
    const allocations = restarted(format1, [lan]);
    apply(allocations, ...["s1", "s2", "s3", "s4"].map((name) => view(name)));
    expect(Object.values(state(allocations))).toEqual([4, 2, 1, 3].map((last) => `10.0.0.${last} (lan)`));
  });

  test("may be saved by an editor, and a wrong line spoils no other", () => {
    const edited = `\ufeff${format1.replaceAll("\n", " \r\n")}\r\nwho knows\r\n`;
    const { entries, unreadable } = parseAddressRecord(edited, at(noon));
    expect([entries.length, unreadable]).toEqual([3, ["who knows"]]);
  });

  test.each([-1e12, 1e12])("outlives a clock that is wrong by %d ms", (error) => {
    const allocations = restarted(format1, [lan], [], at(noon + error));
    allocations.tick(1e12);
    apply(allocations, view("old"), view("cart"));
    expect(state(allocations)).toEqual({ old: "10.0.0.2 (lan)", cart: "10.0.0.1 (lan)" });
  });
});

test("dual-stack and shared addresses return to Services that were deleted while no controller ran", () => {
  const sharer = (name, port) =>
    view(name, { ...asks({ "allow-shared-ip": "k" }), ports: [{ name: "", protocol: "TCP", port }] });
  const services = [view("web"), view("both", dualStack), sharer("a", 53), sharer("b", 54)];
  const before = running([lan]);
  apply(before, ...services);
  const after = restarted(textOf(before), [lan]);
  apply(after, view("stranger"), ...services.toReversed());
  expect(state(after)).toEqual({ ...state(before), stranger: "10.0.0.4 (lan)" });
});

test("Services get their addresses back from a pool that returns after a restart", () => {
  const manual = { ...lan, autoAssign: false };
  const before = running([lan]);
  apply(before, view("s3"), view("s2"), view("s1"));
  const had = state(before);
  settleWrites(before, before.setPools([]));
  const after = restarted(textOf(before), [], objects(before));
  settleWrites(after, after.setPools([manual]));
  expect(state(after)).toEqual(had);
});

test("a new Service must ask again for a pool without autoAssign", () => {
  const allocations = running([lan, pool("public", ["192.0.2.1-192.0.2.2"], { autoAssign: false })]);
  apply(
    allocations,
    view("first", asks({ "address-pool": "public" })),
    view("web", asks({ "address-pool": "public" })),
  );
  for (const name of ["first", "web"]) allocations.remove(`default/${name}`);
  apply(allocations, view("web"));
  expect(state(allocations)).toEqual({ web: "10.0.0.1 (lan)" });
  apply(allocations, view("web", asks({ "address-pool": "public" })));
  expect(state(allocations)).toEqual({ web: "192.0.2.2 (public)" });
});

test("a request and a reservation come before the memory", () => {
  const reservations = [
    {
      service: "default/owner",
      addresses: parseAddressRecord(format1, at(0))
        .entries.slice(0, 1)
        .map(({ address }) => address),
    },
  ];
  const allocations = restarted(format1, [pool("lan", ["10.0.0.1-10.0.0.9"], { policy: { reservations } })]);
  apply(allocations, view("asker", asks({ loadBalancerIPs: "10.0.0.1" })), view("old"), view("cart"));
  expect(state(allocations)).toEqual({
    asker: "10.0.0.1 (lan)",
    old: "10.0.0.4 (lan)",
    cart: "10.0.0.5 (lan)",
  });
});

test("metallb.io/reuse-after goes on after a restart", () => {
  const allocations = restarted(format1, [
    pool("lan", ["10.0.0.1/32"], { policy: { reuseAfterMs: 600_000 } }),
  ]);
  apply(allocations, view("new"));
  expect([state(allocations).new, allocations.nextDeadline()]).toEqual([
    expect.stringContaining("1 cool down"),
    540_000,
  ]);
  settleWrites(allocations, allocations.tick(540_000));
  expect(state(allocations).new).toBe("10.0.0.1 (lan)");
});

test("the oldest releases are forgotten beyond the limit, and the text fits into a ConfigMap", () => {
  const name = (n) => `${"n".repeat(63)}/${`s${n}`.padEnd(63, "x")}`;
  const lines = Array.from(
    { length: rememberedAddressesMax + 2 },
    (_, n) => `10.1.${n >> 8}.${n & 255} ${name(n)} released`,
  );
  const allocations = restarted(lines.join("\n"), [pool("big", ["10.1.0.0/16"])]);
  allocations.tick(1);
  const { memory } = allocations.allocator.record;
  expect([1, 2].map((n) => memory.of(name(n)).length)).toEqual([0, 1]);
  const text = textOf(allocations);
  expect([text.length < 1_000_000, text.includes(name(rememberedAddressesMax + 1))]).toEqual([true, true]);
});

test("the console's test of a pool leaves its address to the first Service", () => {
  const allocations = running([lan]);
  apply(allocations, view("metallb-address-test"));
  expect(textOf(allocations)).toBe("");
  allocations.remove("default/metallb-address-test");
  apply(allocations, view("web"));
  expect(state(allocations)).toEqual({ web: "10.0.0.1 (lan)" });
});
