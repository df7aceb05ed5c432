import { describe, expect, test } from "bun:test";
import { VanishedObjects } from "./vanished_objects.ts";

const named = (...names: string[]) => names.map((name) => ({ metadata: { name } }));

function start(...names: string[]) {
  const vanished = new VanishedObjects<{ metadata: { name: string } }>();
  const take = (now: number, ...present: string[]) =>
    vanished.take(named(...present), now).map(({ metadata }) => metadata.name);
  expect(take(0, ...names)).toEqual([]);
  return { vanished, take };
}

describe("VanishedObjects", () => {
  test("a deleted object stays only until the API server confirms that its kind is still defined", () => {
    const { vanished, take } = start("a", "b");
    expect(vanished.ask()).toBe(false);
    expect(take(1, "b")).toEqual(["a"]);
    expect([vanished.ask(), vanished.ask()]).toEqual([true, false]);
    vanished.answer(true);
    expect(take(2, "b")).toEqual([]);
    expect([vanished.isHolding, vanished.nextDeadline()]).toEqual([false, Infinity]);
  });

  test("so does the last one", () => {
    const { vanished, take } = start("a");
    expect(take(1)).toEqual(["a"]);
    vanished.ask();
    vanished.answer(true);
    expect(take(2)).toEqual([]);
  });

  test("an answer concerns only objects that were missing when the question was asked", () => {
    const { vanished, take } = start("a", "b");
    take(1, "b");
    vanished.ask();
    expect(take(2)).toEqual(["a", "b"]);
    vanished.answer(true);
    expect(take(3)).toEqual(["b"]);
    expect(vanished.ask()).toBe(true);
    vanished.answer(false);
    expect(take(4)).toEqual(["b"]);
  });

  test("objects that went with their kind stay without limit, and a minute longer than the first that is back", () => {
    const { vanished, take } = start("a", "b", "c");
    take(1);
    vanished.ask();
    vanished.answer(false);
    expect(take(90_000_000)).toEqual(["a", "b", "c"]);
    expect([vanished.isHolding, vanished.ask(), vanished.nextDeadline()]).toEqual([true, false, Infinity]);
    expect(take(90_000_100, "a")).toEqual(["b", "c"]);
    expect(vanished.nextDeadline()).toBe(90_060_100);
    expect(take(90_000_200, "a", "b")).toEqual(["c"]);
    expect(take(90_060_100, "a", "b")).toEqual([]);
    expect(vanished.isHolding).toBe(false);
  });

  test("all that are back end the holding at once", () => {
    const { vanished, take } = start("a");
    take(1);
    vanished.ask();
    vanished.answer(false);
    expect(take(2, "a")).toEqual([]);
    expect([vanished.isHolding, vanished.nextDeadline()]).toEqual([false, Infinity]);
  });

  test("where the objects that belong to them are back, it is asked once more whether their kind is", () => {
    const { vanished, take } = start("a");
    take(1);
    vanished.ask();
    vanished.answer(false);
    const restore = (now: number) => vanished.take([], now, true).map(({ metadata }) => metadata.name);
    expect([restore(10), restore(60_010), vanished.ask()]).toEqual([["a"], ["a"], true]);
    vanished.answer(true);
    expect(restore(60_011)).toEqual([]);
  });

  test("where it may not be asked, only the loss of all objects is held", () => {
    const { vanished, take } = start("a", "b");
    take(1, "b");
    vanished.ask();
    vanished.answer(undefined);
    expect(take(2, "b")).toEqual([]);
    take(3);
    vanished.ask();
    vanished.answer(undefined);
    expect(take(4)).toEqual(["b"]);
    expect(vanished.isHolding).toBe(true);
  });
});
