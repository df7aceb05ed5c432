import { describe, expect, test } from "bun:test";
import { ManualClock } from "../testing/mod.ts";
import { CachedState, type WatchedCopy } from "./cached_state.ts";

class Copy implements WatchedCopy {
  connected = true;
  isRefused = false;
  lastError: string | undefined;
  readonly #listeners: ((connected: boolean) => void)[] = [];
  onConnection(listener: (connected: boolean) => void): void {
    this.#listeners.push(listener);
  }
  set(connected: boolean, isRefused = false): void {
    this.connected = connected;
    this.isRefused = isRefused;
    this.lastError = connected ? undefined : "refused";
    for (const listener of this.#listeners) listener(connected);
  }
}

function start() {
  const clock = new ManualClock(1_000_000);
  const ended = new AbortController();
  const copies = [new Copy(), new Copy()] as const;
  const seen = { answers: true, asked: 0, changes: 0 };
  const cached = new CachedState({
    clock,
    quietMs: 10_000,
    signal: ended.signal,
    changed: () => seen.changes++,
  });
  cached.monitor(copies, async () => {
    seen.asked++;
    if (!seen.answers) throw new Error("no answer");
    cached.answered();
  });
  return { clock, ended, copies, cached, seen };
}

describe("CachedState", () => {
  test("a watch that resumes soon is not reported; otherwise the time of its loss is", async () => {
    const { clock, copies, cached, seen } = start();
    copies[0].set(false);
    await clock.advance(4_999);
    copies[0].set(true);
    await clock.advance(5_000);
    expect([cached.cachedSince, seen.changes]).toEqual([undefined, 0]);
    copies[1].set(false);
    const lostAt = clock.now();
    await clock.advance(4_999);
    expect(cached.cachedSince).toBeUndefined();
    await clock.advance(1);
    expect([cached.cachedSince, cached.problem, seen.changes]).toEqual([lostAt, "refused", 1]);
    copies[1].set(true);
    expect([cached.cachedSince, seen.changes]).toEqual([undefined, 2]);
  });

  test("it starts when the first copy is lost, and ends when all are live", async () => {
    const { clock, copies, cached, seen } = start();
    const lostAt = clock.now();
    copies[0].set(false);
    await clock.advance(1_000);
    copies[1].set(false);
    await clock.advance(20_000);
    expect(cached.cachedSince).toBe(lostAt);
    copies[0].set(true);
    expect(cached.cachedSince).toBe(lostAt + 1_000);
    copies[1].set(true);
    expect([cached.cachedSince, seen.changes]).toEqual([undefined, 2]);
  });

  test("a refusal is an answer: a forbidden kind does not count as lost", async () => {
    const { clock, copies, cached, seen } = start();
    copies[0].set(false, true);
    await clock.advance(60_000);
    expect([cached.cachedSince, seen.changes]).toEqual([undefined, 0]);
  });

  test("a server that stops answering gets a request, and the outage counts from its last answer", async () => {
    const { clock, cached, seen } = start();
    const answeredAt = clock.now();
    seen.answers = false;
    await clock.advance(9_999);
    expect(seen.asked).toBe(0);
    await clock.advance(1);
    expect([seen.asked, cached.cachedSince, cached.problem]).toEqual([1, answeredAt, "no answer"]);
    seen.answers = true;
    await clock.advance(10_000);
    expect([cached.cachedSince, seen.changes]).toEqual([undefined, 2]);
  });

  test("a server that sends data gets no extra request", async () => {
    const { clock, cached, seen } = start();
    for (let n = 0; n < 20; n++) {
      await clock.advance(9_000);
      cached.answered();
    }
    expect(seen.asked).toBe(0);
  });

  test.each([-7 * 3_600_000, 7 * 3_600_000])("a wall's clock set by %p ms is no silence", async (byMs) => {
    const { clock, copies, cached } = start();
    await clock.advance(3_000);
    clock.setWall(byMs);
    cached.answered();
    await clock.advance(9_000);
    expect(cached.cachedSince).toBeUndefined();
    copies[0].set(false);
    await clock.advance(5_000);
    expect(cached.cachedSince).toBe(clock.now() - 5_000);
  });

  test("no timer outlives it", async () => {
    const { clock, copies, ended } = start();
    copies[0].set(false);
    ended.abort();
    await clock.advance(0);
    expect(clock.nextMs()).toBeUndefined();
  });
});
