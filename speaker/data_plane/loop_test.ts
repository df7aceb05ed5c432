import { expect, spyOn, test } from "bun:test";
import { EventFd, PollSet } from "#io/mod.ts";
import { Loop, type Source, type Timed } from "./loop.ts";

/** Advances by one millisecond with each call. */
function tickingClock() {
  let now = 0;
  return { steady: () => now++, now: () => 0 };
}

function rung(serve: (now: number) => void): Source & { bell: EventFd } {
  const bell = new EventFd();
  bell.ring();
  return { bell, fd: bell.fd, serve };
}

test("Loop reads waiting data before it handles deadlines, and ends when stopped", () => {
  const done: string[] = [];
  const timed: Timed = {
    nextDeadline: () => 0,
    tick: () => {
      done.push("tick");
      loop.stop();
    },
  };
  const loop = new Loop(tickingClock(), [timed]);
  const source = rung(() => {
    done.push("serve");
    source.bell.silence();
  });
  loop.watch(() => [source]);
  loop.run();
  expect(done).toEqual(["serve", "tick"]);
  source.bell.close();
});

test("Loop does not serve a source that another one closed in the same turn", () => {
  const served: string[] = [];
  const loop = new Loop(tickingClock(), []);
  const second = rung(() => void served.push("second"));
  const first = rung(() => {
    served.push("first");
    second.bell.close();
    first.bell.silence();
    loop.watch(() => [last]);
  });
  const last = rung(() => {
    served.push("last");
    loop.stop();
  });
  loop.watch(() => [first, second]);
  loop.run();
  expect(served).toEqual(["first", "last"]);
  first.bell.close();
  last.bell.close();
});

test("Loop serves no source after stop()", () => {
  const served: string[] = [];
  const loop = new Loop(tickingClock(), []);
  const first = rung(() => {
    served.push("first");
    loop.stop();
  });
  const second = rung(() => void served.push("second"));
  loop.watch(() => [first, second]);
  loop.run();
  expect(served).toEqual(["first"]);
  first.bell.close();
  second.bell.close();
});

test("Loop handles a deadline with slack in the turn of a later one, without a wake-up of its own", () => {
  const waits = spyOn(PollSet.prototype, "wait");
  let now = 0;
  const expiredAt: number[] = [];
  const due = (at: number): Timed => ({ nextDeadline: () => at, tick: () => void expiredAt.push(now) });
  const loop = new Loop({ steady: () => now, now: () => 0 }, [{ ...due(1), slackMs: 10 }, due(3)]);
  loop.wait();
  now = waits.mock.calls[0]?.[0] ?? 0;
  waits.mockRestore();
  loop.turn();
  expect(expiredAt).toEqual([3, 3]);
});

test.each([
  [1, ["step", "step", "step"]],
  [200, ["step", "read", "step", "read", "send at 400", "step", "read"]],
])(
  "Loop runs an urgent component between steps of %d ms only if they make the turn slow",
  (stepMs, expected) => {
    const done: string[] = [];
    let now = 0;
    let sendAt = 300;
    const urgent = {
      sources: () => [{ fd: -1, serve: () => done.push("read") }],
      nextDeadline: () => sendAt,
      tick: (at) => {
        done.push(`send at ${at}`);
        sendAt = at + 300;
      },
    };
    const step = {
      nextDeadline: () => 0,
      tick: () => {
        done.push("step");
        now += stepMs;
      },
    };
    const loop = new Loop({ steady: () => now, now: () => 0 }, [urgent, step, step, step], [urgent]);
    loop.turn();
    expect(done).toEqual(expected);
  },
);
