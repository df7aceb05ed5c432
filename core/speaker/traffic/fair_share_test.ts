import { expect, test } from "bun:test";
import { beyondFairShare } from "./fair_share.ts";

test.each([
  ["everything fits", { "a/1": 4, "b/1": 3 }, []],
  ["a namespace loses its largest Service first", { "a/1": 5, "a/2": 1, "a/3": 2 }, ["a/1"]],
  [
    "many small Services do not displace another namespace",
    { "a/1": 2, "a/2": 2, "a/3": 2, "b/1": 3 },
    ["a/3"],
  ],
  ["a Service above the total takes nothing from the others", { "a/1": 8, "b/1": 7 }, ["a/1"]],
  ["the name decides between equal Services", { "a/1": 4, "b/1": 4 }, ["b/1"]],
])("%s, in any order", (_, sizes, beyond) => {
  for (const entries of [Object.entries(sizes), Object.entries(sizes).reverse()])
    expect([...beyondFairShare(new Map(entries), 7)]).toEqual(beyond);
});
