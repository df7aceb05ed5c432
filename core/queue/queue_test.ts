import { expect, test } from "bun:test";
import fc from "fast-check";
import { Queue, type Queued } from "./mod.ts";

interface Item extends Queued<Item> {
  readonly id: number;
}

function idsOf(queue: Queue<Item>): number[] {
  const ids: number[] = [];
  for (let item = queue.first; item; item = item.next) ids.push(item.id);
  return ids;
}

test("items that move between two queues, or leave them, keep the order of arrays", () => {
  const moves = fc.array(fc.record({ id: fc.nat(4), to: fc.nat(2) }), { minLength: 20 });
  fc.assert(
    fc.property(moves, (steps) => {
      const queues = [new Queue<Item>(), new Queue<Item>()];
      const items: Item[] = [];
      let arrays: number[][] = [[], []];
      for (const { id, to } of steps) {
        items[id] ??= { id, queue: undefined, previous: undefined, next: undefined };
        if (queues[to]) queues[to].push(items[id]);
        else Queue.remove(items[id]);
        arrays = arrays.map((ids) => ids.filter((each) => each !== id));
        arrays[to]?.push(id);
        expect(queues.map(idsOf)).toEqual(arrays);
        expect(queues.map(({ size }) => size)).toEqual(arrays.map(({ length }) => length));
      }
    }),
  );
});
