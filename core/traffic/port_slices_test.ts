import { expect, test } from "bun:test";
import { assignSlices, portsOfSlices, sliceCoolDownMs, withoutPorts } from "./port_slices.ts";

const named = (count: number) => Array.from({ length: count }, (_, at) => `node${at + 1}`);
const deal = (before, nodes: string[], nowMs = 0, egressNodes: string[] = []) =>
  assignSlices(before, nodes, () => new Set(egressNodes), nowMs);

test.each([
  [3, 16_128],
  [15, 4_032],
  [32, 1_008],
])("each of %d nodes gets %d ports at once", (count, size) => {
  const ports = [...portsOfSlices(deal([], named(count))).values()];
  expect(ports.map(({ first, last }) => last - first + 1)).toEqual(Array(count).fill(size));
});

test("one new node waits for nothing", () => {
  expect(portsOfSlices(deal(deal([], named(3)), named(4))).has("node4")).toBe(true);
});

test("in a large cluster only the nodes with such Pods have one", () => {
  expect([...portsOfSlices(deal([], named(200), 0, ["node7", "gone"])).keys()]).toEqual(["node7"]);
});

test("whichever nodes come and go, a port rests before another node gets it, and every node gets ports", () => {
  let seed = 1;
  const draw = (limit: number) => {
    seed = (seed * 48_271) % 0x7fff_ffff;
    return seed % limit;
  };
  for (let run = 0; run < 30; run++) {
    const lastUse = new Map<number, { node: string; atMs: number }>();
    let slices = [];
    let nodes = [];
    let nowMs = 0;
    for (let step = 1; step <= 40; step++) {
      nodes = named(step).filter(() => draw(8) > 0);
      nowMs += draw(sliceCoolDownMs);
      for (const [node, { first, last }] of portsOfSlices(slices))
        for (let port = first; port < last; port += 1_008) lastUse.set(port, { node, atMs: nowMs });
      slices = deal(slices, nodes, nowMs);
      for (const [node, { first, last }] of portsOfSlices(slices))
        for (let port = first; port < last; port += 1_008) {
          const before = lastUse.get(port);
          if (before && before.node !== node)
            expect(nowMs - before.atMs).toBeGreaterThanOrEqual(sliceCoolDownMs);
        }
    }
    expect(new Set(portsOfSlices(deal(slices, nodes, nowMs + sliceCoolDownMs)).keys())).toEqual(
      new Set(nodes),
    );
  }
});

test("a slice without the Services' ports is its widest gap", () => {
  const slice = { first: 1_000, last: 1_009 };
  expect(withoutPorts(slice, [80, 1_007, 1_001])).toEqual({ first: 1_002, last: 1_006 });
  expect(withoutPorts({ first: 1_000, last: 1_000 }, [1_000])).toBeUndefined();
});
