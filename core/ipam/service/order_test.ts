import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import {
  addressTexts,
  apply,
  asks,
  pool,
  restart,
  running,
  settleWrites,
  state,
  view,
} from "../testing/mod.ts";

const lan = (last: number) => [pool("lan", [`10.0.0.1-10.0.0.${last}`])];
const pin = (last: number, more = {}) => asks({ loadBalancerIPs: `10.0.0.${last}`, ...more });

/** The ways in which Services that all wait come to six addresses. */
const occasions = {
  "the first pool arrives": (services) => {
    const allocations = running([]);
    apply(allocations, ...services);
    settleWrites(allocations, allocations.setPools(lan(6)));
    return allocations;
  },
  "a pool grows": (services) => {
    const allocations = running([pool("lan", ["10.0.0.99/32"])]);
    apply(allocations, view("holder"), ...services);
    settleWrites(allocations, allocations.setPools([pool("lan", ["10.0.0.99/32", "10.0.0.1-10.0.0.6"])]));
    return allocations;
  },
  "the controller starts": (services) => restart(lan(6), services),
  "addresses become free": (services) => {
    const allocations = running(lan(6));
    // A Service's last address counts as released first.
    const ingress = addressTexts(...[6, 5, 4, 3, 2, 1].map((last) => `10.0.0.${last}`));
    apply(allocations, view("holder", { ...asks({ addresses: "6" }), ingress }), ...services);
    settleWrites(allocations, allocations.remove("default/holder"));
    return allocations;
  },
};

const request = fc.record(
  {
    loadBalancerIPs: fc.integer({ min: 1, max: 6 }).map((last) => `10.0.0.${last}`),
    "allow-shared-ip": fc.constantFrom("k", "l"),
    "address-pool": fc.constant("lan"),
    addresses: fc.constantFrom("2", "3"),
  },
  { requiredKeys: [] },
);
const services = fc
  .array(fc.record({ request, age: fc.nat(5) }), { minLength: 2, maxLength: 12 })
  .map((all) =>
    all.map(({ request, age }, at) => view(`s${at}`, { ...asks(request), creationTimestampMs: age })),
  );
const pinOf = ({ annotations }) => annotations["metallb.io/loadBalancerIPs"];

describe.each(Object.entries(occasions))("when %s", (_, serve) => {
  test("each pin goes to the oldest Service that asks for it, in any order of arrival", () => {
    const shuffled = services.chain((all) => fc.shuffledSubarray(all, { minLength: all.length }));
    fc.assert(
      fc.property(shuffled, (all) => {
        const allocations = serve(all);
        const byAge = all.toSorted(
          (a, b) => a.creationTimestampMs - b.creationTimestampMs || (a.name < b.name ? -1 : 1),
        );
        // All have the same port, so none can share.
        for (const [address, [oldest]] of Map.groupBy(byAge.filter(pinOf), pinOf))
          expect(allocations.decision(`default/${oldest.name}`)?.addresses).toContain(address);
      }),
      { numRuns: 300 },
    );
  });

  test("a pin comes before a sharing key, a named pool and any address", () => {
    const allocations = serve([
      ...[1, 2, 3, 4].map((age) => view(`any${age}`)),
      view("pool5", asks({ "address-pool": "lan" })),
      view("key6", asks({ "allow-shared-ip": "k" })),
      view("pin7", pin(1)),
    ]);
    const holders = ["pin7", "key6", "pool5", "any1", "any2", "any3"];
    expect(holders.map((name) => allocations.decision(`default/${name}`)?.addresses)).toEqual(
      holders.map((_, at) => [`10.0.0.${at + 1}`]),
    );
    expect(allocations.pendingInOrder()).toEqual(["default/any4"]);
  });

  test("a pinned Service gets its further addresses after the pins of the others", () => {
    const allocations = serve([
      view("s1", pin(1, { addresses: "2" })),
      view("s2", pin(2, { addresses: "2" })),
    ]);
    expect(state(allocations)).toMatchObject({
      s1: "10.0.0.1 10.0.0.3 (lan)",
      s2: "10.0.0.2 10.0.0.4 (lan)",
    });
  });
});

test("the address that a Service leaves for its pin goes to the Service that pins it", () => {
  const allocations = running(lan(1));
  apply(allocations, view("mover3"), view("any1"), view("pin2", pin(1)), view("mover3", pin(2)));
  settleWrites(allocations, allocations.setPools(lan(2)));
  expect(state(allocations)).toMatchObject({ mover3: "10.0.0.2 (lan)", pin2: "10.0.0.1 (lan)" });
});

test("a pin takes no address that is in use", () => {
  const allocations = running(lan(1));
  apply(allocations, view("any2"), view("pin1", pin(1)));
  settleWrites(allocations, allocations.setPools(lan(2)));
  expect(state(allocations)).toEqual({
    any2: "10.0.0.1 (lan)",
    pin1: "address 10.0.0.1 is held by Service default/any2",
  });
});
