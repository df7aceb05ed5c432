import { describe, expect, test } from "bun:test";
import { StandIn, StandInSearch } from "./stand_in.ts";

const request = { node: "node1", targets: [], limitMs: 60_000 };
const silent = { sent: 1, answered: 0, refused: 0, elsewhere: 0 };

/** When it ends, if the node replies until that time. */
function endOf(standIn: StandIn, repliesUntil: number): number {
  for (;;) {
    const now = standIn.nextDeadline();
    if (standIn.tick(now) === "over") return now;
    standIn.result(now <= repliesUntil ? { ...silent, answered: 1 } : silent, now);
  }
}

describe("StandIn", () => {
  test.each([
    ["when its time is over", Infinity, 60_000],
    ["four intervals after the node's last reply, as after a crash", 3_000, 3_600],
  ])("ends %s", (_, repliesUntil, end) => {
    expect(endOf(new StandIn(request, 150, 0), repliesUntil)).toBe(end);
  });

  test("is never accepted for a node that does not reply", () => {
    const standIn = new StandIn(request, 150, 0);
    expect([endOf(standIn, -1), standIn.isAccepted]).toEqual([600, false]);
  });

  test("ends two seconds after the speaker is back", () => {
    const standIn = new StandIn(request, 150, 0);
    standIn.speakerBack(100);
    expect(endOf(standIn, Infinity)).toBe(2_100);
  });

  test("does not blame the node for a pause of its own thread", () => {
    const standIn = new StandIn(request, 150, 0);
    standIn.tick(0);
    expect(standIn.tick(5_000)).toBe("check");
  });
});

describe("StandInSearch", () => {
  const play = (search: StandInSearch) => {
    const asked: number[] = [];
    while (search.tick(search.nextDeadline()) === "ask") asked.push(search.nextDeadline());
    return [asked.length, search.nextDeadline()];
  };

  test("asks several times, and then gives up", () => {
    expect(play(new StandInSearch(request, 0))).toEqual([6, 600]);
  });

  test("waits for the stand-in's facts to spread", () => {
    const search = new StandInSearch(request, 0);
    search.accepted(10);
    search.accepted(300);
    expect(play(search)).toEqual([0, 410]);
  });
});
