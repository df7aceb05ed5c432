import { expect, test } from "bun:test";
import fc from "fast-check";
import { bucketCount, bucketOwners, searchOrder, shareOf } from "./buckets.ts";

const bucketNodesOf = (weights: readonly number[], stem = "node") =>
  weights.map((weight, at) => ({ node: `${stem}${at + 1}`, weight }));

test.each([[[1, 1, 1]], [[1, 2, 3]], [[1, 9]], [[4, 0, 1, 1, 2]], [Array(50).fill(1)]])(
  "with the weights %j every share is within four points, whatever the nodes are called",
  (weights) => {
    const sum = weights.reduce((a, b) => a + b);
    for (const stem of ["node", "worker-", "k8s-", "ip-10-0-1-", "talos-cp-"]) {
      const bucketNodes = bucketNodesOf(weights, stem);
      const homes = bucketOwners(bucketNodes);
      for (const { node, weight } of bucketNodes)
        expect(Math.abs(shareOf(homes, node) - weight / sum)).toBeLessThan(0.04);
    }
  },
);

test("a change of one weight moves buckets only to or from that node", () => {
  const weight = fc.integer({ min: 0, max: 5 });
  fc.assert(
    fc.property(fc.array(weight, { minLength: 1, maxLength: 8 }), weight, weight, (others, from, to) => {
      const [before, after] = [from, to].map((own) => bucketOwners(bucketNodesOf([own, ...others])));
      const moved = before.flatMap((node, bucket) =>
        node === after[bucket] ? [] : [to > from ? after[bucket] : node],
      );
      expect(moved.filter((node) => node !== "node1")).toEqual([]);
    }),
  );
});

test("a search visits no node twice, and each that all speakers know, also if they disagree about the others", () => {
  const all = bucketNodesOf(Array(7).fill(1));
  const views = fc.array(fc.subarray(all.slice(3)), { minLength: 7, maxLength: 7 });
  fc.assert(
    fc.property(views, fc.nat(6), fc.nat(bucketCount - 1), (known, start, bucket) => {
      const orderOn = (node: string) =>
        searchOrder([...all.slice(0, 3), ...known[all.findIndex((each) => each.node === node)]], node);
      const visited: string[] = [];
      let node = orderOn(all[start].node).first[bucket] ?? all[start].node;
      for (; node && visited.length < 9; node = orderOn(node).next[bucket]) visited.push(node);
      expect(new Set(visited).size).toBe(visited.length);
      expect(visited).toEqual(expect.arrayContaining(["node1", "node2", "node3"]));
    }),
  );
});

test("of 50 nodes, the home before one has joined or was drained is asked first", () => {
  const bucketNodes = bucketNodesOf(Array(50).fill(1));
  const [few, many] = [[{ node: "node1", weight: 0 }, ...bucketNodes.slice(1)], bucketNodes].map(
    bucketOwners,
  );
  const orders = new Map(bucketNodes.map(({ node }) => [node, searchOrder(bucketNodes, node)]));
  for (const [before, after] of [
    [few, many],
    [many, few],
  ])
    after.forEach((home, bucket) => {
      const { first, next } = orders.get(home);
      expect([home, first[bucket] ?? next[bucket]]).toContain(before[bucket]);
    });
});
