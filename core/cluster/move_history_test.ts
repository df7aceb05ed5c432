import { describe, expect, test } from "bun:test";
import { reason } from "#core/reason/mod.ts";
import { MoveHistory } from "./move_history.ts";
import type { Move } from "./shapes/mod.ts";

function move(at: number, from: string, to: string): Move {
  const why = reason("move.node-lost", { from });
  return { at, address: "192.0.2.1", from, to, why };
}

const speaker = { node: "b" };

describe("MoveHistory", () => {
  test("keeps moves newest first, whatever the order of the reports", () => {
    const history = new MoveHistory();
    history.add(speaker, [move(20_000, "b", "c")]);
    history.add(speaker, [move(30_000, "c", "a"), move(10_000, "a", "b")]);
    expect(history.list(2).map(({ at }) => at)).toEqual([30_000, 20_000]);
    expect(history.list(10)).toHaveLength(3);
  });

  test("the same move a second later is a new one", () => {
    const history = new MoveHistory();
    history.add(speaker, [move(10_000, "a", "b"), move(11_000, "a", "b")]);
    expect(history.list(10)).toHaveLength(2);
  });

  test("a speaker that sends its whole list again adds nothing", () => {
    const history = new MoveHistory();
    const reported = [move(30_000, "c", "a"), move(10_000, "a", "b")];
    history.add(speaker, reported);
    history.add({ ...speaker, clockOffsetMs: 9_000 }, reported);
    expect(history.list(10)).toEqual(reported);
  });

  test("keeps 500 and drops the oldest; a move older than all of them is not new", () => {
    const history = new MoveHistory();
    for (let n = 1; n <= 600; n++) history.add(speaker, [move(n * 10_000, "a", "b")]);
    expect(history.list(1_000)).toHaveLength(500);
    expect(history.list(1_000).at(-1)?.at).toBe(101 * 10_000);
    const kept = history.list(1_000);
    history.add(speaker, [move(5_000, "x", "y")]);
    expect(history.list(1_000)).toEqual(kept);
  });
});
