import { describe, expect, test } from "bun:test";
import { ArpBudget, ArpBudgets } from "./arp_budget.ts";
import { defaultGratuitousTiming, GratuitousSchedule } from "./gratuitous.ts";

const times = (count: number, act: (index: number) => void) =>
  Array.from({ length: count }, (_, at) => act(at));

test("less urgent frames stop earlier, and get room when older frames are over a second old", () => {
  const budget = new ArpBudget();
  times(9, (index) => budget.count(100 * index));
  const kinds = ["announcement", "question", "repetition"] as const;
  expect(kinds.map((kind) => budget.hasRoom(kind, 1, 900))).toEqual([true, true, false]);
  expect([budget.roomAt("repetition", 1, 900), budget.roomAt("repetition", 2, 900)]).toEqual([1_150, 1_250]);
});

test("clients take a share of the budget, but cannot use it up", () => {
  const budget = new ArpBudget();
  times(14, () => budget.countClientAnswer(0));
  expect([budget.hasRoom("question", 6, 0), budget.hasRoom("question", 7, 0)]).toEqual([true, false]);
});

test.each([
  [15, false],
  [16, true],
])("after %d requests in a second, the budget is suspended: %p", (requests, isSuspended) => {
  const budget = new ArpBudget();
  times(12, () => budget.count(0));
  times(requests, () => budget.countRequest(0));
  expect(budget.hasRoom("repetition", 1, 0)).toBe(isSuspended);
});

test.each([
  ["seven addresses", 7, 0, 7, false],
  ["eight addresses", 8, 0, 8, true],
  ["eight addresses, a second apart", 8, 1_000, 8, false],
  ["one address, eight times", 8, 0, 1, false],
])(
  "the arrival of %s suspends the budget only if MetalLB would exceed the limit",
  (_, count, gapMs, distinct, expected) => {
    const budget = new ArpBudget();
    times(count, (index) => budget.arrived(`${index % distinct}`, index * gapMs));
    expect(budget.hasRoom("repetition", 20, count * gapMs)).toBe(expected);
    expect(budget.hasRoom("repetition", 20, 60_000)).toBeFalse();
  },
);

test("the VLANs of a card share a budget, and NDP has none", () => {
  const budgets = new ArpBudgets();
  const [card, other] = ["02:00:00:00:00:01", "02:00:00:00:00:02"];
  expect(budgets.of(card, "ipv4")).toBe(budgets.of(card, "ipv4"));
  expect(budgets.of(card, "ipv4")).not.toBe(budgets.of(other, "ipv4"));
  expect(budgets.of(card, "ipv6")).toBeUndefined();
});

describe("gratuitous frames within a budget", () => {
  /** Returns the time and the address of each frame. */
  function framesOf(addresses: number, untilMs: number, timing = {}, budget = new ArpBudget()) {
    const schedule = new GratuitousSchedule<number>({ ...defaultGratuitousTiming, ...timing }, () => budget);
    for (let address = 0; address < addresses; address++) {
      budget.arrived(`${address}`, 0);
      schedule.start(address, 0);
    }
    const frames: { at: number; address: number }[] = [];
    for (let at = 0; at < untilMs; at = Math.max(at + 1, schedule.nextDeadline()))
      for (const address of schedule.takeDue(at, 64))
        times(schedule.singleFramesOf(address) > 0 ? 1 : 2, () => {
          budget.count(at);
          frames.push({ at, address });
        });
    return frames;
  }
  const peakOf = (frames: { at: number }[]) =>
    Math.max(
      ...frames.map(({ at }) => frames.filter((each) => each.at >= at && each.at < at + 1_000).length),
    );

  test("each address of a failover gets a frame at once, even without room, and later all ten", () => {
    const budget = new ArpBudget();
    times(12, () => budget.count(0));
    const frames = framesOf(7, 30_000, {}, budget);
    expect(frames.filter(({ at }) => at < 1_000).map(({ address }) => address)).toEqual([
      0, 1, 2, 3, 4, 5, 6,
    ]);
    expect([...Map.groupBy(frames, ({ address }) => address).values()].map(({ length }) => length)).toEqual(
      Array(7).fill(10),
    );
  });

  test("2,000 addresses are all refreshed, with at most eight frames a second", () => {
    const refreshes = framesOf(2_000, 400_000).filter(({ at }) => at > 50_000);
    expect(peakOf(refreshes)).toBe(8);
    expect(new Set(refreshes.map(({ address }) => address)).size).toBe(2_000);
  });

  test("the refreshes of MetalLB's flag keep their interval", () => {
    const timing = { refreshIntervalMs: 1_000, refreshesBothFrames: true };
    const refreshes = framesOf(20, 30_000, timing).filter(({ at }) => at >= 20_000);
    expect(refreshes.length).toBeWithin(2 * 20 * 9, 2 * 20 * 11);
  });
});

test("a defence that has found no room gets the next window before the checks", () => {
  const budget = new ArpBudget();
  for (let frames = 0; frames < 12; frames++) budget.count(0);
  expect(budget.hasRoom("defence", 2, 500)).toBe(false);
  budget.reserveForDefence(500);
  expect(["defence", "announcement"].map((kind) => budget.hasRoom(kind, 2, 1_500))).toEqual([true, false]);
  expect(budget.hasRoom("announcement", 2, 1_550)).toBe(true);
});
