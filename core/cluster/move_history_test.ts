import { describe, expect, test } from "bun:test";
import { reason } from "#core/reason/mod.ts";
import { MoveHistory } from "./move_history.ts";
import type { Move } from "./shapes/mod.ts";

function move(at: number, from: string, to: string, tookMs?: number): Move {
  const why = reason("move.node-lost", { from });
  return { at, address: "192.0.2.1", from, to, why, ...(tookMs !== undefined && { tookMs }) };
}

describe("MoveHistory", () => {
  test("keeps moves newest first, whatever the order of the reports", () => {
    const history = new MoveHistory();
    history.add([move(20_000, "b", "c")]);
    history.add([move(30_000, "c", "a"), move(10_000, "a", "b")]);
    expect(history.list(2).map(({ at }) => at)).toEqual([30_000, 20_000]);
    expect(history.list(10)).toHaveLength(3);
  });

  test("a move that two nodes report is listed once, with the duration that one of them knows", () => {
    const history = new MoveHistory();
    history.add([move(10_000, "a", "b")]);
    history.add([move(11_500, "a", "b", 640)]);
    history.add([move(12_000, "a", "b")]);
    expect(history.list(10)).toEqual([move(11_500, "a", "b", 640)]);
  });

  test("the same move a minute later is a new one", () => {
    const history = new MoveHistory();
    history.add([move(10_000, "a", "b"), move(70_000, "a", "b")]);
    expect(history.list(10)).toHaveLength(2);
  });

  test("a speaker that sends its whole list again adds nothing", () => {
    const history = new MoveHistory();
    const reported = [move(30_000, "c", "a"), move(10_000, "a", "b")];
    history.add(reported);
    history.add(reported);
    expect(history.list(10)).toEqual(reported);
  });

  test("keeps 500 and drops the oldest; a move older than all of them is not new", () => {
    const history = new MoveHistory();
    for (let n = 1; n <= 600; n++) history.add([move(n * 10_000, "a", "b")]);
    expect(history.list(1_000)).toHaveLength(500);
    expect(history.list(1_000).at(-1)?.at).toBe(101 * 10_000);
    const kept = history.list(1_000);
    history.add([move(5_000, "x", "y")]);
    expect(history.list(1_000)).toEqual(kept);
  });
});
