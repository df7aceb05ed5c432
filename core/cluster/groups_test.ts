import { expect, test } from "bun:test";
import fc from "fast-check";
import { AddressGroups } from "./groups.ts";

test("AddressGroups.holdersOf() follows an address that becomes shared, and then is not", () => {
  const groups = new AddressGroups();
  const holders = () => [...groups.holdersOf("192.0.2.1")].sort();
  groups.set("shop/web", ["192.0.2.1"]);
  expect(holders()).toEqual(["shop/web"]);
  groups.set("shop/api", ["192.0.2.1"]);
  expect(holders()).toEqual(["shop/api", "shop/web"]);
  groups.set("shop/web", []);
  expect(holders()).toEqual(["shop/api"]);
  groups.set("shop/api", []);
  expect(holders()).toEqual([]);
});

test("AddressGroups.groupOf() contains everything connected by shared addresses, after any changes", () => {
  const services = ["a/a", "a/b", "a/c", "a/d"];
  const addresses = ["192.0.2.1", "192.0.2.2", "192.0.2.9", "2001:db8::1"];
  const step = fc.record({
    service: fc.constantFrom(...services),
    holds: fc.subarray(addresses, { maxLength: 2 }),
  });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
      const groups = new AddressGroups();
      const held = new Map<string, string[]>();
      for (const { service, holds } of steps) {
        groups.set(service, holds);
        held.set(service, holds);
        for (const each of services) expect(groups.groupOf(each)).toEqual(closure(each, held));
      }
    }),
  );

  /** Repeated until nothing is added. These addresses sort like their texts. */
  function closure(service: string, held: Map<string, string[]>) {
    if ((held.get(service) ?? []).length === 0) return undefined;
    let members = [service];
    for (let count = 0; count !== members.length; ) {
      count = members.length;
      const shared = new Set(members.flatMap((each) => held.get(each) ?? []));
      members = services.filter((each) => held.get(each)?.some((address) => shared.has(address)));
    }
    const all = [...new Set(members.flatMap((each) => held.get(each) ?? []))].sort();
    const [firstAddress] = members.flatMap((each) => held.get(each)?.slice(0, 1) ?? []).sort();
    return { addresses: all, services: members.sort(), firstAddress: firstAddress as string };
  }
});

test("a group sorts addresses by value, and hashes the lowest first address of its Services", () => {
  const groups = new AddressGroups();
  groups.set("a", ["fd00::1", "10.0.0.2"]);
  groups.set("b", ["10.0.0.10", "fd00::1"]);
  groups.set("c", ["10.0.0.9", "fd00::1"]);
  expect(groups.groupOf("b")).toEqual({
    addresses: ["10.0.0.2", "10.0.0.9", "10.0.0.10", "fd00::1"],
    services: ["a", "b", "c"],
    firstAddress: "10.0.0.9",
  });
});
