import { describe, expect, test } from "bun:test";
import { decodeDelivery, encodeDelivery, testAnswersMax } from "./messages.ts";
import { StandIn, StandInSearch } from "./stand_in.ts";

const request = { node: "node1", destinations: [], limitMs: 60_000 };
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

  test("that began with missing heartbeats ends soon, unless the ring finds the speaker dead", () => {
    const [alive, dead] = [0, 1].map(() => new StandIn(request, 150, 0, "heartbeats-stopped"));
    dead.speakerFailed();
    expect([endOf(alive, Infinity), endOf(dead, Infinity)]).toEqual([1_500, 60_000]);
  });

  test("gives a speaker that comes back and crashes again no more time", () => {
    const standIn = new StandIn(request, 150, 0, "heartbeats-stopped");
    standIn.speakerFailed();
    standIn.speakerBack(100);
    standIn.speakerFailed();
    expect(endOf(standIn, Infinity)).toBe(60_000);
  });

  test("does not blame the node for a pause of its own thread", () => {
    const standIn = new StandIn(request, 150, 0);
    standIn.tick(0);
    expect(standIn.tick(5_000)).toBe("check");
  });
});

describe("the test of a stand-in's answers", () => {
  const answer = { address: "192.0.2.1", mac: "02:00:00:00:00:01", from: "eth0", to: "02:00:00:00:00:03" };
  const tested = { observer: "node3", answers: [answer, { ...answer, address: "2001:db8::1" }] };

  function replied() {
    const standIn = new StandIn({ ...request, test: tested }, 150, 0);
    standIn.result({ ...silent, answered: 1 }, 1);
    return standIn;
  }

  test("sends nothing for a node that has not replied", () => {
    const standIn = new StandIn({ ...request, test: tested }, 150, 0);
    standIn.heard(0);
    expect([standIn.untested, standIn.listening(0, false)]).toEqual([[], false]);
  });

  test("is passed when the answers of both families have arrived", () => {
    const standIn = replied();
    const accepted = [0, 1].map((index) => {
      standIn.listening(index, false);
      standIn.heard(index);
      return standIn.isAccepted;
    });
    expect([accepted, standIn.untested]).toEqual([[false, true], []]);
  });

  test("sends an answer twice at most, however often the speaker asks", () => {
    const standIn = replied();
    const sent = [100, 200, 300].map((now) => {
      standIn.askedAgain(now);
      return standIn.listening(0, false);
    });
    expect(sent).toEqual([true, true, false]);
    expect(standIn).toMatchObject({ isAccepted: false, isUnconfirmed: true });
  });

  test("blames the switch only if the observer still replies, and has got nothing", () => {
    const standIn = replied();
    // A busy observer replies to several requests at once.
    for (let left = 9; left > 0; left--) standIn.listening(0, false);
    expect([standIn.isDropped, standIn.isSpent(0), standIn.isSpent(1)]).toEqual([false, true, false]);
    standIn.listening(0, true);
    expect(standIn).toMatchObject({ isDropped: true, untested: [] });
  });

  test("has messages that fit into a datagram of the ring", () => {
    const address = Array(8).fill("ffff").join(":");
    const from = "e".repeat(15);
    const destination = { address, port: 80, from, macs: Array(12).fill(answer.mac) };
    const answers = Array(testAnswersMax).fill({ ...answer, address, from });
    const packets = Array(3).fill({ destination, syns: 1, acks: 0 });
    for (const message of [
      { kind: "stand-in", number: 60_000, packets, test: { observer: "n".repeat(253), answers } },
      { kind: "stand-in", number: 60_000, packets },
      { kind: "in-advance", number: 0, packets: [] },
      { kind: "listen", number: 1, frame: new Uint8Array(86).fill(7) },
      { kind: "listening", number: 1 },
      { kind: "heard", number: 1 },
    ])
      expect(decodeDelivery(encodeDelivery(message))).toEqual(message);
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

test("a stand-in tries only the first target that replies, and all again after a miss", () => {
  const destinations = ["silent", "cluster IP", "Service"].map((address) => ({ address }));
  const standIn = new StandIn({ node: "node2", destinations, limitMs: 60_000 }, 100, 0);
  for (const destination of standIn.takeDestinations().slice(1))
    standIn.result({ answered: 1, refused: 0, elsewhere: 0 }, 1, destination);
  expect([standIn.takeDestinations(), standIn.takeDestinations()]).toEqual([[destinations[1]], destinations]);
});

test("a throttled speaker looks longer for its stand-in", () => {
  const afterASecond = (isThrottled) => new StandInSearch({ isThrottled }, 0).tick(1_000);
  expect([false, true].map(afterASecond)).toEqual(["over", "ask"]);
});
