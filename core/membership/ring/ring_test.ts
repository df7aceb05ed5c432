import { describe, expect, test } from "bun:test";
import { type Datagram, nodeId as idOf, Ring, type RingAction, type RingMessage } from "./mod.ts";

const intervalMs = 150;
const ring = (node: string, boot = 1) =>
  new Ring({ node, boot, intervalMs, startedAt: 1_000 * boot, random: () => 0.5 });
const peers = (...names: string[]) => names.map((node) => ({ node }));

/** Another speaker, which numbers its datagrams. */
class OtherSpeaker {
  #sequence = 0;
  #number = 0;

  constructor(
    readonly node: string,
    readonly boot: number,
    readonly receiverBoot = 1,
  ) {}

  says(message: RingMessage): Datagram {
    const { node, boot, receiverBoot } = this;
    return { node, boot, receiverBoot, sequence: ++this.#sequence, message };
  }

  beat(): Datagram {
    const number = ++this.#number;
    const incarnation = this.boot;
    return this.says({ kind: "beat", number, incarnation, lateMs: 0, awareness: 0, digest: 0 });
  }
}

const sent = (actions: readonly RingAction[]) =>
  actions.flatMap((action) =>
    action.type === "send" ? [`${action.datagram.message.kind} to ${action.to}`] : [],
  );
const states = (actions: readonly RingAction[]) =>
  actions.flatMap((action) => (action.type === "member" ? [`${action.node} ${action.state}`] : []));

/** A ring that trusts the speaker after five heartbeats. */
function believing(speaker: OtherSpeaker): Ring {
  const own = ring("node1");
  own.setPeers(peers(speaker.node), 0);
  const said = Array.from({ length: 5 }, (_, index) =>
    own.receive(speaker.beat(), index * intervalMs),
  ).flat();
  expect(states(said)).toEqual([`${speaker.node} alive`]);
  return own;
}

describe("Ring", () => {
  test("passes facts on with their present age, and corrects that age after the machine has slept", () => {
    const other = new OtherSpeaker("node2", 2);
    const own = believing(other);
    const facts = { kind: "facts", member: idOf("node2"), boot: 2, version: 1, facts: Uint8Array.of(1) };
    const tell = (stableMs: number, now: number) => own.receive(other.says({ ...facts, stableMs }), now);
    expect(tell(300, 700)).toMatchObject([{ type: "facts", stableAt: 400 }]);
    expect(own.receive(other.says({ kind: "ask-facts", members: [facts.member] }), 900)).toMatchObject([
      { datagram: { message: { stableMs: 500 } } },
    ]);
    expect(tell(490, 900)).toEqual([]);
    expect(sent(own.refreshFacts(1_000))).toEqual(["ask-facts to node2"]);
    expect(tell(60_000, 1_000)).toMatchObject([{ type: "facts", stableAt: -59_000 }]);
  });

  test("a node without peers settles at once and stays quiet", () => {
    const own = ring("node1");
    expect(own.nextDeadline()).toBe(Infinity);
    expect(own.setPeers(peers("node1"), 0)).toEqual([{ type: "settled" }]);
    expect(own.nextDeadline()).toBe(Infinity);
  });

  test("does not wait for dead members longer than ten intervals, and settles once", () => {
    const own = ring("node1");
    const settled: number[] = [];
    own.setPeers(peers("node2"), 0);
    for (let now = 0; now < 5_000; now = Math.max(now + 0.01, own.nextDeadline()))
      if (own.tick(now).some((action) => action.type === "settled")) settled.push(now);
    expect(settled).toEqual([10 * intervalMs]);
  });

  test("sends a heartbeat each interval, and does not catch up on missed ones", () => {
    const own = ring("node1");
    own.setPeers(peers("node2"), 0);
    const beats = (now: number) => sent(own.tick(now)).filter((each) => each.startsWith("beat")).length;
    expect([0, 149, 150, 160, 300, 1_000, 1_100, 1_150].map(beats)).toEqual([1, 0, 1, 0, 1, 1, 0, 1]);
  });

  test("ignores a node that is not listed", () => {
    const own = ring("node1");
    own.setPeers(peers("node2"), 0);
    const stranger = new OtherSpeaker("node9", 5);
    for (let now = 0; now < 20; now++) expect(own.receive(stranger.beat(), now)).toEqual([]);
  });

  test("only the goodbye of the trusted run counts", () => {
    const speaker = new OtherSpeaker("node2", 7);
    const own = believing(speaker);
    const leave = { kind: "leave", incarnation: 7, arc: undefined } as const;
    expect(states(own.receive(new OtherSpeaker("node2", 8).says(leave), 700))).toEqual([]);
    expect(states(own.receive(speaker.says(leave), 701))).toEqual(["node2 left"]);
  });

  test("messages are delivered from the trusted run, and not from another", () => {
    const speaker = new OtherSpeaker("node2", 7);
    const own = believing(speaker);
    const message = { kind: "data", topic: 3, payload: Uint8Array.of(4) } as const;
    const received = (datagram: Datagram) => own.receive(datagram, 700).filter(({ type }) => type === "data");
    expect(received(new OtherSpeaker("node2", 8).says(message))).toEqual([]);
    expect(received(speaker.says(message))).toEqual([
      { type: "data", node: "node2", topic: 3, payload: Uint8Array.of(4) },
    ]);
  });

  test("leave() notifies the backups first, then all members three times, and stops the heartbeats", () => {
    const own = ring("node1");
    own.setPeers(peers("node2", "node3"), 0);
    for (const speaker of [new OtherSpeaker("node2", 7), new OtherSpeaker("node3", 8)])
      for (let count = 0; count < 5; count++) own.receive(speaker.beat(), 0);
    own.setBackups(["node3"], 0);
    own.tick(500);
    const words = sent(own.leave(1_000));
    expect(words[0]).toBe("leave to node3");
    expect(words.slice(1).toSorted()).toEqual(["leave to node2", "leave to node3"]);
    const repeated = [1_030, 1_090, 1_200, 5_000].map((now) => sent(own.tick(now)).length);
    expect(repeated).toEqual([2, 2, 0, 0]);
    expect(own.nextDeadline()).toBe(Infinity);
  });

  test("a process that exits at once sends its remaining goodbyes first", () => {
    const own = believing(new OtherSpeaker("node2", 7));
    own.leave(1_000);
    expect(sent(own.remainingGoodbyes())).toEqual(["leave to node2", "leave to node2"]);
    expect(own.remainingGoodbyes()).toEqual([]);
  });

  test("this node refutes its false death at once, with a higher incarnation", () => {
    const speaker = new OtherSpeaker("node2", 7);
    const own = believing(speaker);
    const [dead] = own.receive(
      speaker.says({
        kind: "verdict",
        arc: undefined,
        statuses: [
          { id: idOf("node1"), boot: 1, incarnation: 1_000, state: "dead", factsVersion: 0, silentMs: 600 },
        ],
      }),
      700,
    );
    expect(dead).toMatchObject({
      type: "send",
      to: "node2",
      datagram: {
        message: { kind: "verdict", statuses: [{ boot: 1, incarnation: 1_001, state: "alive" }] },
      },
    });
  });

  test("a reported death counts unless the member refutes it or is no longer listed", () => {
    for (const isListed of [true, false]) {
      const speaker = new OtherSpeaker("node2", 7);
      const own = believing(speaker);
      own.setPeers(peers("node2", "node3"), 600);
      const status = { id: idOf("node3"), boot: 9, incarnation: 9, factsVersion: 0, silentMs: 0 };
      const report = (state: "alive" | "dead", now: number) =>
        own.receive(
          speaker.says({
            kind: "statuses",
            arc: { from: 0, to: 2 ** 48 - 1 },
            isReply: true,
            statuses: [{ ...status, state }],
          }),
          now,
        );
      expect(states(report("alive", 700))).toEqual(["node3 alive"]);
      const asked = report("dead", 710);
      expect(states(asked)).toEqual([]);
      expect(sent(asked)).toEqual(["verdict to node3"]);
      if (!isListed) own.setPeers(peers("node2"), 720);
      expect(states(own.tick(1_309))).toEqual([]);
      expect(states(own.tick(1_311))).toEqual(isListed ? ["node3 dead"] : []);
    }
  });

  test("refuses facts and payloads that do not fit into a datagram", () => {
    const own = ring("node1");
    expect(() => own.setFacts(new Uint8Array(1_001), 0)).toThrow("Cannot say 1001 bytes of facts: 1000 fit");
    expect(() => own.send("node2", 1, new Uint8Array(1_001), 0)).toThrow("Cannot send 1001 bytes: 1000 fit");
  });
});
