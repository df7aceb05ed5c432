import { expect, test } from "bun:test";
import { advertisedPrefixes, type InterfaceAddress } from "./advertised_prefixes.ts";

const day = 86_400;
const prefixes = { a: "2001:db8:a::", b: "2001:db8:b::", local: "fd00:1::" };
type Name = keyof typeof prefixes;

/** Created and last advertised at these seconds since boot. */
function heard(
  name: Name,
  first: number,
  last?: number,
  more: Partial<InterfaceAddress> = {},
): InterfaceAddress {
  return {
    ...{ address: `${prefixes[name]}1`, prefixLength: 64, createdAtCs: (first * 100) % 2 ** 32 },
    ...(last !== undefined && { refreshedAtCs: (last * 100) % 2 ** 32 }),
    ...more,
  };
}

test.each<[string, InterfaceAddress[], Name[], number?]>([
  ["B has just replaced A", [heard("a", 0, day), heard("b", day + 60, day + 60)], ["b", "a"]],
  ["A is silent for over 30 minutes", [heard("a", 0, day), heard("b", day + 60, day + 1_801)], ["b"]],
  ["A is back after a short B", [heard("a", 0, day + 100), heard("b", day, day + 20)], ["a"]],
  ["A is back after a long B", [heard("a", 0, 2 * day + 1_801), heard("b", day, 2 * day)], ["a"]],
  ["two routers take turns", [heard("a", 0, 2 * day + 1_800), heard("b", day, 2 * day)], ["b", "a"]],
  ["two routers answered at boot", [heard("a", 10, 600), heard("b", 10.5, 10.5)], ["b", "a"]],
  ["only the unique local prefix is advertised", [heard("a", 9, 9), heard("local", 0, day)], ["a", "local"]],
  ["A is set by hand", [heard("a", 0), heard("b", 9, day)], ["b", "a"]],
  ["A is leased", [heard("a", 0, 0, { prefixLength: 128 }), heard("b", 9, day)], ["b", "a"]],
  [
    "the stale prefix gets a privacy address",
    [heard("a", 0, 0), heard("b", 9, day), heard("a", day, day, { isTemporary: true })],
    ["b"],
  ],
  [
    "the kernel's clock wraps",
    [heard("a", 496 * day, 497 * day), heard("b", 497 * day, 498 * day)],
    ["b"],
    498,
  ],
  ["B comes 300 days after A", [heard("a", 0, 300 * day), heard("b", 300 * day, 300 * day)], ["b", "a"], 300],
  [
    "both are set by hand, before and after the wrap",
    [heard("a", 200 * day), heard("b", 600 * day)],
    ["b", "a"],
    601,
  ],
  ["A has been silent for 300 days", [heard("a", 0, day), heard("b", day, 301 * day)], ["b"], 301],
])("advertisedPrefixes(): %s", (_, addresses, expected, uptimeDays = 3) => {
  expect(advertisedPrefixes(addresses, uptimeDays * day * 1_000)).toEqual(
    expected.map((name) => `${prefixes[name]}/64`),
  );
});
