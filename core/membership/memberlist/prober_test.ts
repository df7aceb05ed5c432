import { expect, test } from "bun:test";
import { ackOf } from "./message.ts";
import { TestMember } from "./testing.ts";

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
