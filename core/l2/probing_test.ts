import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { Probing } from "./mod.ts";

/** Advances to each deadline up to `untilMs` and returns the results with their times. */
function walk(probing: Probing<string>, fromMs: number, untilMs: number): [number, string, string][] {
  const seen: [number, string, string][] = [];
  let now = fromMs;
  for (; probing.nextDeadline() <= untilMs; ) {
    now = Math.max(now, probing.nextDeadline());
    const { probe, passed } = probing.takeDue(now, 64);
    for (const address of probe) seen.push([now, "probe", address]);
    for (const address of passed) seen.push([now, "passed", address]);
  }
  return seen;
}

/**
 * Probes for addresses that another host answers for while `isUsed`. Returns the time of each probe, and of each address that passed.
 */
function contest(
  addresses: number,
  untilMs: number,
  isUsed: (now: number) => boolean = () => true,
  random = 0,
): { probes: { address: number; at: number }[]; passedAt: number[] } {
  const probing = new Probing<number>();
  for (let address = 0; address < addresses; address++) probing.start(address, 0);
  const seen: ReturnType<typeof contest> = { probes: [], passedAt: [] };
  for (let at = 0; at <= untilMs; at = Math.max(at, probing.nextDeadline())) {
    const { probe, passed } = probing.takeDue(at, 64);
    for (const address of probe) {
      seen.probes.push({ address, at });
      if (isUsed(at)) probing.conflict(address, at, random);
    }
    seen.passedAt.push(...passed.map(() => at));
  }
  return seen;
}

const gapsOf = (probes: readonly { at: number }[]): number[] =>
  probes.slice(1).map(({ at }, index) => at - (probes[index]?.at ?? 0));
const minuteMs = 60_000;

describe("a conflict that lasts", () => {
  test("ends within four seconds of the address's release, at any time in the first half hour", () => {
    const releases = fc.integer({ min: 13_000, max: 30 * minuteMs });
    fc.assert(
      fc.property(releases, fc.double({ min: 0, max: 0.999, noNaN: true }), (releasedAt, random) => {
        const [passedAt = Infinity] = contest(1, 31 * minuteMs, (now) => now < releasedAt, random).passedAt;
        expect(passedAt - releasedAt).toBeWithin(999, 4_001);
      }),
    );
  });

  test("does not end if the other host is silent for less than the ten probes", () => {
    for (let from = minuteMs; from < minuteMs + 3_000; from += 50)
      expect(contest(1, 2 * minuteMs, (now) => now < from || now >= from + 900).passedAt).toEqual([]);
  });

  test("is probed once a minute after half an hour (RFC 5227 §2.1.1), so a short restart seldom costs the other host its address", () => {
    const late = contest(1, 120 * minuteMs).probes.filter(({ at }) => at > 30 * minuteMs);
    expect(new Set(gapsOf(late))).toEqual(new Set([minuteMs]));
    const restartAt = (late[5]?.at ?? 0) + 1_000;
    const isUsed = (now: number): boolean => now < restartAt || now > restartAt + 50_000;
    expect(contest(1, 120 * minuteMs, isUsed).passedAt).toEqual([]);
  });

  test.each([2, 10, 500])("of %d addresses adds one probe in 2.5 s, and delays none", (addresses) => {
    const probes = contest(addresses, 11 * minuteMs).probes.filter(({ at }) => at > minuteMs);
    expect(probes.length).toBeLessThanOrEqual(10 * (addresses + 24));
    for (const ofOne of Map.groupBy(probes, ({ address }) => address).values())
      expect(Math.max(...gapsOf(ofOne))).toBeLessThanOrEqual(Math.min(addresses * 3_000, minuteMs));
  });

  test("of several addresses that are released together sends at most ten probes a second", () => {
    const { probes, passedAt } = contest(8, 2 * minuteMs, (now) => now < minuteMs, 0.999);
    expect(passedAt).toHaveLength(8);
    expect(Math.min(...gapsOf(probes.filter(({ at }) => at >= minuteMs)))).toBeGreaterThan(99);
  });
});

describe("Probing", () => {
  test("sends three probes 100 ms apart and passes 100 ms after the last", () => {
    const probing = new Probing<string>();
    probing.start("a", 1_000);
    expect(walk(probing, 1_000, 5_000)).toEqual([
      [1_000, "probe", "a"],
      [1_100, "probe", "a"],
      [1_200, "probe", "a"],
      [1_300, "passed", "a"],
    ]);
    expect(probing.nextDeadline()).toBe(Infinity);
    expect(probing.has("a")).toBeFalse();
  });

  test("an address that starts later does not wait for earlier ones", () => {
    const probing = new Probing<string>();
    probing.start("a", 0);
    probing.takeDue(0, 64);
    probing.start("b", 30);
    expect(probing.nextDeadline()).toBe(30);
    expect(probing.takeDue(30, 64)).toEqual({ probe: ["b"], passed: [] });
  });

  test("a conflict delays it: 0.6 seconds, doubled from the eighth on, 2.5 seconds after ten, and then it passes", () => {
    const probing = new Probing<string>();
    probing.start("a", 0);
    const waits: number[] = [];
    let now = 0;
    for (let round = 0; round < 12; round++) {
      probing.takeDue(now, 64);
      probing.conflict("a", now, 0);
      waits.push(probing.nextDeadline() - now);
      now = probing.nextDeadline();
    }
    expect(waits.slice(0, 7)).toEqual([600, 600, 600, 600, 600, 600, 600]);
    expect(waits.slice(7, 10)).toEqual([1_200, 2_400, 4_800]);
    expect(waits.slice(10)).toEqual([2_500, 2_500]);
    expect(walk(probing, now, now + 1_000).map(([at, what]) => [at - now, what])).toEqual([
      ...Array.from({ length: 10 }, (_, index) => [100 * index, "probe"]),
      [1_000, "passed"],
    ]);
  });

  test("a change of the speakers ends the long wait, and all ten probes are still needed", () => {
    const probing = new Probing<string>();
    probing.start("a", 0);
    let now = 0;
    for (let conflicts = 0; conflicts < 12; conflicts++) {
      now = probing.nextDeadline();
      probing.takeDue(now, 64);
      probing.conflict("a", now, 0);
    }
    probing.retry(now);
    expect(walk(probing, now, now + 2_000).at(-1)).toEqual([now + 1_600, "passed", "a"]);
  });

  test.each([
    [0, true],
    [1, false],
  ])("after %d conflicts, a probe that may not have arrived counts: %p", (conflicts, isPassed) => {
    const probing = new Probing<string>();
    probing.start("a", 0);
    if (conflicts > 0) probing.conflict("a", 0, 0);
    probing.takeDue(1_000, 64);
    probing.unheard("a", 1_000, 0);
    expect(walk(probing, 1_000, 1_300).some(([, what]) => what === "passed")).toBe(isPassed);
  });

  test("the wait is randomly shortened by at most a half, so that two probing hosts do not collide again", () => {
    const probing = new Probing<string>();
    probing.start("a", 0);
    probing.conflict("a", 0, 0.999);
    expect(probing.nextDeadline()).toBeGreaterThan(300);
    expect(probing.nextDeadline()).toBeLessThan(301);
  });

  test("further conflicts while it waits change nothing, and neither does one of an address that is not probed", () => {
    const probing = new Probing<string>();
    probing.start("a", 0);
    probing.conflict("a", 0, 0);
    probing.conflict("a", 400, 0);
    probing.conflict("b", 400, 0);
    expect(probing.nextDeadline()).toBe(600);
    expect(probing.size).toBe(1);
    probing.stop("a");
    expect(probing.nextDeadline()).toBe(Infinity);
  });

  test("takes at most `max` at once, and forgets none", () => {
    const probing = new Probing<number>();
    for (let address = 0; address < 150; address++) probing.start(address, 0);
    const taken = [1, 2, 3].map(() => probing.takeDue(0, 64).probe);
    expect(taken.map((each) => each.length)).toEqual([64, 64, 22]);
    expect(new Set(taken.flat()).size).toBe(150);
  });

  test("whatever happens, an address passes only after three probes in a row without a conflict", () => {
    const step = fc.record({
      what: fc.constantFrom("start", "conflict", "stop", "walk"),
      address: fc.constantFrom("a", "b"),
      passMs: fc.integer({ min: 0, max: 400 }),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const probing = new Probing<string>();
        const clean = new Map<string, number>();
        let now = 0;
        for (const { what, address, passMs } of steps) {
          now += passMs;
          if (what === "start") probing.start(address, now);
          if (what === "stop") probing.stop(address);
          if (what === "conflict") probing.conflict(address, now, 0.5);
          if (what !== "walk") clean.set(address, 0);
          const { probe, passed } = probing.takeDue(now, 64);
          for (const each of passed) expect(clean.get(each)).toBe(3);
          for (const each of probe) clean.set(each, (clean.get(each) ?? 0) + 1);
        }
      }),
    );
  });
});
