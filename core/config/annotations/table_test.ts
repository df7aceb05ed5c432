import { expect, test } from "bun:test";
import { annotationsOfKind, poolAnnotations, serviceAnnotations, unknownAnnotations } from "../mod.ts";

const { addressPool } = serviceAnnotations;

test("every default, example and choice is allowed", () => {
  for (const each of [...annotationsOfKind.values()].flat()) {
    for (const text of [each.default ?? [], each.example ?? [], each.value.choices ?? []].flat())
      expect(each.faults({ annotations: { [each.name]: text } }), each.name).toEqual([]);
  }
});

test.each([
  [{}, undefined],
  [{ "metallb.universe.tf/address-pool": "old" }, "old"],
  [{ "metallb.universe.tf/address-pool": "old", "metallb.io/address-pool": " new " }, "new"],
  [{ "metallb.universe.tf/address-pool": "old", "metallb.io/address-pool": "" }, undefined],
])("the pool of a Service with %j is %s", (annotations, pool) => {
  expect(addressPool.read({ annotations })).toBe(pool);
});

test("a patch removes the former spelling", () => {
  expect(addressPool.patch("a")).toEqual({
    "metallb.io/address-pool": "a",
    "metallb.universe.tf/address-pool": null,
  });
});

test("a wrong value is reported with its path, and reads as the default", () => {
  const issues: string[] = [];
  const pool = { annotations: { "metallb.io/prefix-grace-period": "25h" } };
  expect(poolAnnotations.prefixGrace.check(pool, "pool", (path, code) => issues.push(path, code))).toBe(
    600_000,
  );
  expect(issues).toEqual([
    'metadata.annotations["metallb.io/prefix-grace-period"]',
    "pool.prefix-grace-malformed",
  ]);
});

test.each([
  ["metallb.io/loadBalancerIPs", "192.0.2.1, 2001:db8::1", []],
  ["metallb.io/loadBalancerIPs", "banana", ["address.malformed"]],
  ["metallb.universe.tf/loadBalancerIPs", "192.0.2.1,192.0.2.2", ["address.same-family"]],
  ["metallb.io/reserve", "maybe", ["annotation.flag"]],
  ["metallb.io/addresses", "0", ["annotation.address-count"]],
  ["metallb.io/addressPool", "a", ["annotation.misspelt"]],
])("a Service with %s: %s has the issues %j", (name, text, codes) => {
  const annotations = { [name]: text };
  const others = unknownAnnotations("Service", annotations).map(({ why }) => why);
  const faults = serviceAnnotations.loadBalancerIps.faults({ annotations });
  expect([...faults, ...others].map(({ code }) => code)).toEqual(codes);
});
