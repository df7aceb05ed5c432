import { expect, test } from "bun:test";
import { ackOf } from "./messages.ts";
import { aliveOf, deadOf, suspectOf, TestMember } from "./testing/mod.ts";

test("rare probes are ten intervals apart, and the usual pace is back within one", () => {
  const own = new TestMember(["node2"]);
  const untilProbeMs = (): number => {
    const before = own.now;
    own.receive(ackOf(own.untilPing().seqNo));
    own.forget();
    return Math.round(own.now - before);
  };
  own.machine.probeRarely(true, own.now);
  untilProbeMs();
  expect([untilProbeMs(), untilProbeMs()]).toEqual([10_000, 10_000]);
  own.machine.probeRarely(false, own.now);
  expect([untilProbeMs(), untilProbeMs()]).toEqual([1_000, 1_000]);
});

test("state exchanges are rare while probes are, and resume within one interval", () => {
  const own = new TestMember(["node2"], { pushPullIntervalMs: 30_000 });
  const exchangesIn = (forMs: number): number => {
    let count = 0;
    for (const until = own.now + forMs; own.now < until; own.forget()) {
      own.receive(ackOf(own.untilPing().seqNo));
      count += own.actions.filter((action) => "timeoutMs" in action).length;
    }
    return count;
  };
  own.machine.probeRarely(true, own.now);
  expect(exchangesIn(450_000)).toBe(2);
  own.machine.probeRarely(false, own.now);
  expect(exchangesIn(30_000)).toBe(1);
});

/** Answers every probe for so long. */
function answer(own: TestMember, forMs: number): void {
  for (const until = own.now + forMs; own.now < until; own.forget())
    own.receive(ackOf(own.untilPing().seqNo));
}

test.each([false, true])(
  "a dead member is forgotten after 30 s and may return at another address; rare probes: %p",
  (isRare) => {
    const own = new TestMember(["node2", "node3"]);
    own.machine.probeRarely(isRare, own.now);
    own.receive(deadOf("node3", "node2"));
    answer(own, 29_000);
    expect(own.stateOf("node3")).toBe("dead");
    answer(own, 3_000);
    expect([own.stateOf("node2"), own.stateOf("node3")]).toEqual(["alive", undefined]);
    own.receive(aliveOf("node3", 1, { addr: "10.0.0.77" }));
    expect(own.stateOf("node3")).toBe("alive");
  },
);

test("a suspect that refutes stays alive, and its refutation is passed on", () => {
  const own = new TestMember(["node2", "node3"]);
  own.receive(suspectOf("node3", "node2"), aliveOf("node3", 2));
  own.run(500);
  expect(own.sent("alive").map(({ message }) => message)).toContainEqual(aliveOf("node3", 2));
  answer(own, 30_000);
  expect(own.stateOf("node3")).toBe("alive");
});

test.each([
  [false, [500]],
  [true, []],
])(
  "with DisableTcpPings %p a silent member gets TCP pings with the time limits %j",
  (disableTcpPings, limits) => {
    const own = new TestMember(["node2"], { disableTcpPings });
    own.untilPing();
    own.run(600);
    expect(
      own.actions.flatMap((action) => (action.type === "stream" ? Math.round(action.timeoutMs) : [])),
    ).toEqual([...limits]);
    expect(own.sent("suspect")).toEqual([]);
  },
);

test("its health gets no worse than AwarenessMaxMultiplier allows", () => {
  const own = new TestMember(["node2"]);
  for (let incarnation = 1; incarnation < 20; incarnation++)
    own.receive(suspectOf("node1", "node2", incarnation));
  expect(own.machine.health).toBe(7);
});

test("a member that left probes nobody, whatever the ring says afterwards", () => {
  const own = new TestMember(["node2"]);
  own.machine.probeRarely(true, own.now);
  own.do(own.machine.leave(own.now));
  own.machine.probeRarely(false, own.now);
  own.run(5_000);
  expect(own.sent("ping")).toEqual([]);
});

test("no datagram exceeds UDPBufferSize, however much gossip waits", () => {
  for (let udpBufferSize = 512; udpBufferSize < 600; udpBufferSize += 2) {
    const own = new TestMember([], { udpBufferSize });
    for (let index = 10; index < 60; index++) own.receive(aliveOf(`node${index}`));
    own.untilPing();
    const sizes = own.actions.flatMap((action) => (action.type === "datagram" ? action.bytes.length : []));
    expect(Math.max(...sizes)).toBeWithin(udpBufferSize - 100, udpBufferSize + 1);
  }
});
