import { expect, test } from "bun:test";
import { ResetHold } from "./reset_hold.ts";

function resetHold() {
  const seen = { signal: undefined, isLate: false };
  const hold = new ResetHold({
    signal: (signal) => Object.assign(seen, { signal }),
    setLate: (isLate) => Object.assign(seen, { isLate }),
    report() {},
  });
  return { hold, seen };
}

test("a speaker that delays no resets holds none", () => {
  const { hold, seen } = resetHold();
  hold.observe({ type: "member" }, 0);
  expect([seen.signal, hold.nextDeadline()]).toEqual([undefined, Infinity]);
});

test("only a main thread that knows of every change can release the resets", () => {
  const { hold, seen } = resetHold();
  hold.renew(0);
  for (const at of [100, 200]) hold.observe({ type: "member" }, at);
  hold.release(1, 300);
  expect(seen.signal).toBe("hold");
  hold.release(2, 400);
  expect([seen.signal, hold.nextDeadline()]).toEqual(["release", Infinity]);
});

test("a main thread that is stuck for good counts as late, and holds the resets for 30 s", () => {
  const { hold, seen } = resetHold();
  hold.renew(0);
  hold.tick(hold.nextDeadline());
  hold.release(0, 3_000);
  expect([seen, hold.nextDeadline()]).toEqual([{ signal: "hold", isLate: true }, 30_000]);
  hold.tick(30_000);
  expect(seen).toEqual({ signal: "release", isLate: false });
});
