import { describe, expect, test } from "bun:test";
import { handoverLimitMs } from "#core/time/mod.ts";
import { Handover, type Owned, OwnedTable } from "./mod.ts";

const address = "192.168.1.240";
type Said = (now: number) => void;

/** Two nodes that both answer for the address; their messages arrive in the next turn. */
function pair() {
  const mail: Said[] = [];
  const released: string[] = [];
  const offered: string[] = [];
  const make = (node: string, other: () => Handover) => {
    const owned = new OwnedTable();
    const entry = owned.set(address, [])?.entry as Owned;
    const messenger = {
      send: (_: string, kind: number, payload: Uint8Array) =>
        mail.push((now) => other().receive(node, kind, payload, now)),
    };
    const handover: Handover = new Handover(messenger, owned, {
      isHeld: (each) => each.isAnswered,
      offered: (each) => offered.push(`${each.address} to ${node}`),
      release: (each, to, why) => {
        each.isAnswered = false;
        released.push(`${node} to ${to}: ${why}`);
      },
    });
    return { entry, handover };
  };
  const one: { entry: Owned; handover: Handover } = make("node1", () => two.handover);
  const two: { entry: Owned; handover: Handover } = make("node2", () => one.handover);
  const turn = (now: number) => {
    for (const { handover } of [one, two]) handover.tick(now);
    for (const deliver of mail.splice(0)) deliver(now);
  };
  const answering = () => [one, two].map(({ entry }) => entry.isAnswered);
  return { one, two, turn, answering, released, offered };
}

describe("Handover", () => {
  test("the old announcer stops answering when the other has claimed the address", () => {
    const { one, turn, answering, released, offered } = pair();
    one.handover.yieldTo(one.entry, "node2", 0);
    for (let now = 0; now < 300; now += 10) turn(now);
    expect(answering()).toEqual([false, true]);
    // It gets the offer although it already held the address: neighbours may have cached the other node.
    expect(offered).toContain(`${address} to node2`);
    expect(released).toEqual(["node1 to node2: claimed"]);
  });

  test("a node that leaves finishes a handover, though it has no backups any more", () => {
    const { one, turn, released } = pair();
    one.handover.yieldTo(one.entry, "node2", 0);
    one.handover.leave(0);
    for (let now = 0; now < 300; now += 10) turn(now);
    expect(released).toEqual(["node1 to node2: claimed"]);
  });

  test("two nodes that hand an address to each other both keep answering, so one remains when it keeps the address", () => {
    const { one, two, turn, answering, released } = pair();
    one.handover.yieldTo(one.entry, "node2", 0);
    two.handover.yieldTo(two.entry, "node1", 5);
    for (let now = 10; now < handoverLimitMs - 100; now += 10) turn(now);
    expect([answering(), released]).toEqual([[true, true], []]);
    expect(two.handover.keep(two.entry)).toBeTrue();
    for (let now = handoverLimitMs - 100; now < handoverLimitMs + 100; now += 10) turn(now);
    expect(answering()).toEqual([false, true]);
    expect(released).toEqual(["node1 to node2: claimed"]);
  });
});
