import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { macToBytes } from "#core/net/mod.ts";
import {
  decodeArp,
  defaultGratuitousTiming,
  GratuitousSchedule,
  gratuitousOperations,
  writeGratuitous,
} from "./mod.ts";

/** Runs the schedule on virtual time and returns when each address was announced. */
function run(schedule: GratuitousSchedule<number>, untilMs: number, max = 1_000): Map<number, number[]> {
  const sent = new Map<number, number[]>();
  for (let now = schedule.nextDeadline(); now <= untilMs; now = Math.max(now, schedule.nextDeadline()))
    for (const address of schedule.takeDue(now, max)) sent.set(address, [...(sent.get(address) ?? []), now]);
  return sent;
}

test("an announcement is a request and a reply, each naming the address as sender and target", () => {
  const mac = "02:00:00:00:00:01";
  const common = {
    destination: "ff:ff:ff:ff:ff:ff",
    source: mac,
    senderMac: mac,
    senderAddress: 0xc0a801f0,
    targetMac: "ff:ff:ff:ff:ff:ff",
    targetAddress: 0xc0a801f0,
    trailer: new Uint8Array(0),
  };
  const frames = gratuitousOperations.map((operation) =>
    writeGratuitous(operation, macToBytes(mac), Uint8Array.of(192, 168, 1, 240), new Uint8Array(42).fill(9)),
  );
  expect(frames.map(decodeArp)).toEqual([
    { ...common, operation: 1 },
    { ...common, operation: 2 },
  ]);
});

describe("GratuitousSchedule", () => {
  test.each([true, false])("a refresh after a crowded burst has both frames: %p", (refreshesBothFrames) => {
    const schedule = new GratuitousSchedule<number>({ ...defaultGratuitousTiming, refreshesBothFrames });
    for (let address = 0; address < 200; address++) schedule.start(address, 0, { isUnused: true });
    run(schedule, 10_000);
    expect(schedule.singleFramesOf(0)).toBeGreaterThan(0);
    run(schedule, 70_000);
    expect(schedule.singleFramesOf(0) === 0).toBe(refreshesBothFrames);
  });

  test("announces at once, every 1.1 s for 5 s, and every 60 s from then on", () => {
    const schedule = new GratuitousSchedule<number>();
    schedule.start(1, 1_000);
    expect(run(schedule, 130_000).get(1)).toEqual([1_000, 2_100, 3_200, 4_300, 5_400, 65_000, 125_000]);
  });

  test.each([
    ["100 unused addresses", 100, true, [0, 0, 0, 0, 0, 1]],
    ["101 unused addresses", 101, true, [0, 1, 2, 3, 4, 5]],
    ["1,000 addresses that were taken over", 1_000, false, [0, 0, 0, 0, 0, 1]],
  ])("single frames in the burst and the first refresh of %s", (_, count, isUnused, expected) => {
    const schedule = new GratuitousSchedule<number>();
    for (let address = 0; address < count; address++) schedule.start(address, 0, { isUnused });
    const turns = new Map<number, number[]>();
    for (let now = 0; now < 130_000; now = Math.max(now, schedule.nextDeadline()))
      for (const address of schedule.takeDue(now, 1_000))
        turns.set(address, [...(turns.get(address) ?? []), schedule.singleFramesOf(address)]);
    expect([...turns.values()].map((all) => all.slice(0, expected.length))).toEqual(
      Array(count).fill(expected),
    );
  });

  test.each([
    [14, 1],
    [120, 1],
    [1_200, 10],
  ])(
    "%d addresses that began together are refreshed once a minute, %d at a time, twice a second",
    (count, atOnce) => {
      const schedule = new GratuitousSchedule<number>();
      for (let address = 0; address < count; address++) schedule.start(address, 0);
      run(schedule, 6_000);
      const first = [...run(schedule, 130_000).values()].flat();
      const later = [...run(schedule, 730_000).values()];
      const steps = Map.groupBy([...first, ...later.flat()], (at) => Math.floor(at / 500));
      expect(Math.max(...steps.values().map(({ length }) => length))).toBeWithin(
        atOnce,
        Math.ceil(1.1 * atOnce) + 1,
      );
      expect(new Set(later.map(({ length }) => length))).toEqual(new Set([10]));
    },
  );

  test("sends nothing after the burst without a refresh interval", () => {
    const schedule = new GratuitousSchedule<number>({
      ...defaultGratuitousTiming,
      refreshIntervalMs: Infinity,
    });
    schedule.start(1, 0);
    expect(run(schedule, 1_000_000).get(1)).toHaveLength(5);
    expect(schedule.nextDeadline()).toBe(Infinity);
  });

  test("a restarted burst begins at once and runs its whole length", () => {
    const schedule = new GratuitousSchedule<number>();
    schedule.start(1, 0);
    expect(schedule.takeDue(0, 9)).toEqual([1]);
    expect(schedule.takeDue(1_099, 9)).toEqual([]);
    expect(schedule.takeDue(1_100, 9)).toEqual([1]);
    schedule.start(1, 1_200);
    expect(schedule.isInBurst(1)).toBe(true);
    expect(run(schedule, 30_000).get(1)).toEqual([1_200, 2_300, 3_400, 4_500, 5_600]);
    expect(schedule.isInBurst(1)).toBe(false);
  });

  test("takes at most `max`, and takeovers before refreshes", () => {
    const schedule = new GratuitousSchedule<number>();
    schedule.start(1, 0);
    run(schedule, 6_000);
    schedule.start(2, 64_400);
    schedule.start(3, 64_400);
    expect(schedule.takeDue(64_400, 2)).toEqual([2, 3]);
    expect(schedule.takeDue(64_400, 2)).toEqual([1]);
    expect(schedule.takeDue(64_400, 2)).toEqual([]);
  });

  test("a stopped address is no longer announced, whichever phase it was in", () => {
    for (const stopAt of [0, 500, 30_000]) {
      const schedule = new GratuitousSchedule<number>();
      schedule.start(1, 0);
      if (stopAt > 0) run(schedule, stopAt);
      schedule.stop(1);
      expect(schedule.nextDeadline()).toBe(Infinity);
    }
  });

  test("however bursts start and stop, an owned address is announced once per refresh interval, or a step later for each other address", () => {
    const step = fc.record({
      wait: fc.integer({ min: 0, max: 20_000 }),
      address: fc.integer({ min: 1, max: 5 }),
      stop: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const schedule = new GratuitousSchedule<number>();
        const lastSent = new Map<number, number>();
        let now = 0;
        const advance = (until: number) => {
          while (schedule.nextDeadline() <= until) {
            now = Math.max(now, schedule.nextDeadline());
            for (const address of schedule.takeDue(now, 2)) lastSent.set(address, now);
          }
          now = until;
          for (const sentAt of lastSent.values()) expect(now - sentAt).toBeLessThanOrEqual(60_000 + 30 * 500);
        };
        for (const { wait, address, stop } of steps) {
          advance(now + wait);
          if (stop) {
            schedule.stop(address);
            lastSent.delete(address);
          } else {
            schedule.start(address, now);
            lastSent.set(address, now);
          }
        }
        advance(now + 60_000);
      }),
    );
  });
});

test("10,000 addresses are announced at once, and repeated four times at 16 a millisecond", () => {
  const schedule = new GratuitousSchedule<number>();
  for (let address = 0; address < 10_000; address++) schedule.start(address, 0);
  const counts = new Map<number, number>();
  for (let now = 0; now < 10_000; now = schedule.nextDeadline())
    counts.set(now, (counts.get(now) ?? 0) + schedule.takeDue(now, 64).length);
  expect([...counts.values()]).toEqual([10_000, ...Array(40_000 / 16).fill(16)]);
});
