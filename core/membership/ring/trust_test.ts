import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { Member, setStatus } from "./members.ts";
import { assess, ReplayWindow } from "./trust.ts";
import type { Datagram } from "./wire.ts";

const ownBoot = 99;
const oldBoot = 1;
const newBoot = 2;

function beat(boot: number, sequence: number, changes: Partial<Datagram> = {}): Datagram {
  const message = {
    kind: "beat",
    number: sequence,
    incarnation: boot,
    lateMs: 0,
    awareness: 0,
    digest: 0,
  } as const;
  return { node: "node2", boot, receiverBoot: ownBoot, sequence, message, ...changes };
}
const row = (boot: number, first: number, count: number, changes: Partial<Datagram> = {}) =>
  Array.from({ length: count }, (_, index) => beat(boot, first + index, changes));

/** Feeds datagrams, and applies the status that a proof gives, as the ring does. */
function trusts(member: Member, datagrams: readonly Datagram[]): string[] {
  return datagrams.map((datagram, now) => {
    const trust = assess(member, datagram, ownBoot, now);
    if (trust === "proven")
      setStatus(member, { boot: datagram.boot, incarnation: datagram.boot, state: "alive" });
    return trust;
  });
}

function believed(): Member {
  const member = new Member("node2");
  trusts(member, row(oldBoot, 1, 5));
  return member;
}

describe("assess()", () => {
  test("trusts a run after five heartbeats in a row, not four", () => {
    expect(trusts(new Member("node2"), row(oldBoot, 1, 6))).toEqual([
      "unproven",
      "unproven",
      "unproven",
      "unproven",
      "proven",
      "known",
    ]);
  });

  test("starts counting again after three missing heartbeats, but not after two", () => {
    const provenAfter = (next: number) =>
      trusts(new Member("node2"), [...row(oldBoot, 1, 4), ...row(oldBoot, next, 5)]).indexOf("proven");
    expect(provenAfter(7)).toBe(4);
    expect(provenAfter(8)).toBe(8);
  });

  test("other datagrams between the heartbeats make no difference", () => {
    const probe = (sequence: number) =>
      beat(oldBoot, sequence, { message: { kind: "probe", token: 1, digest: 0 } });
    const mixed = row(oldBoot, 1, 5).flatMap((each, index) => [
      { ...each, sequence: 2 * index + 1 },
      probe(2 * index + 2),
    ]);
    expect(trusts(new Member("node2"), mixed).indexOf("proven")).toBe(8);
  });

  test("ignores datagrams for another run of the receiver, or for none", () => {
    for (const receiverBoot of [98, 0])
      expect(new Set(trusts(new Member("node2"), row(oldBoot, 1, 20, { receiverBoot })))).toEqual(
        new Set(["misdirected"]),
      );
  });

  test("each datagram of a trusted run is a sign of life, also after its death", () => {
    const member = believed();
    setStatus(member, { boot: oldBoot, incarnation: oldBoot, state: "dead" });
    expect(trusts(member, [beat(oldBoot, 6)])).toEqual(["known"]);
  });

  test("a duplicate does not count", () => {
    const member = believed();
    expect(trusts(member, row(oldBoot, 1, 5))).toEqual(Array(5).fill("nothing"));
  });

  test("after its goodbye a run can only hand over addresses", () => {
    const member = believed();
    setStatus(member, { boot: oldBoot, incarnation: oldBoot, state: "left" });
    const message = beat(oldBoot, 7, { message: { kind: "data", topic: 1, payload: new Uint8Array(1) } });
    expect(trusts(member, [beat(oldBoot, 6), message, message])).toEqual(["nothing", "known", "nothing"]);
  });

  test("a new run has to prove itself, and replays of the earlier one are refused", () => {
    const member = believed();
    expect(trusts(member, row(newBoot, 1, 5)).at(-1)).toBe("proven");
    expect(new Set(trusts(member, [...row(oldBoot, 6, 20), ...row(oldBoot, 1_000, 5)]))).toEqual(
      new Set(["nothing"]),
    );
  });

  test("no other run can start while the trusted one sends", () => {
    const mixed = row(newBoot, 1, 20).flatMap((each, index) => [each, beat(oldBoot, 10 + index)]);
    expect(trusts(believed(), mixed)).not.toContain("proven");
  });

  test("datagrams are addressed to the run that sent last", () => {
    const member = believed();
    expect(member.receiverBoot).toBe(oldBoot);
    trusts(member, [beat(newBoot, 1)]);
    expect(member.receiverBoot).toBe(newBoot);
  });
});

test("ReplayWindow accepts each number once, in any order within 32, and none farther behind", () => {
  fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 200 }), { maxLength: 300 }), (numbers) => {
      const window = new ReplayWindow();
      const taken = new Set<number>();
      let highest = 0;
      for (const number of numbers) {
        const isNew = !taken.has(number) && number > highest - 32;
        expect(window.accept(number)).toBe(isNew);
        if (isNew) taken.add(number);
        highest = Math.max(highest, number);
      }
    }),
  );
});

test("ReplayWindow accepts the largest numbers that a datagram can carry", () => {
  const window = new ReplayWindow();
  expect([1, 2 ** 32 - 2, 2 ** 32 - 1, 2 ** 32 - 2, 1].map((each) => window.accept(each))).toEqual([
    true,
    true,
    true,
    false,
    false,
  ]);
});

test("a speaker that restarts behind a flooded link is trusted at once, and keeps its extra time", () => {
  const member = believed();
  trusts(member, [beat(oldBoot, 15), beat(oldBoot, 25)]);
  expect(trusts(member, [beat(newBoot, 9)])).toEqual(["proven"]);
  expect(member.loss.delayMs).toBe(5_000);
});
