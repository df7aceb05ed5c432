import { expect, test } from "bun:test";
import { ProbeLedger, patienceMs } from "../e2e/support/probe_ledger.ts";
import { findings, probeFigures, processFigures } from "./figures.ts";
import type { Entry } from "./journal.ts";

const address = "192.0.2.1";

/** One probe a second, with that many answers each. */
function probed(...answers: number[]): Entry {
  const ledger = new ProbeLedger();
  for (const [second, count] of answers.entries()) {
    ledger.setTargets([address]);
    ledger.openRound(second, second * 1_000);
    for (let index = 0; index < count; index++) ledger.answered(second, address);
    ledger.closeRounds(second * 1_000 + patienceMs);
  }
  return { type: "probes", atMs: 0, ...ledger.take() };
}

function fault(name: string): Entry[] {
  return [
    { type: "fault", atMs: 500, name, node: "node2" },
    { type: "recovered", atMs: 3_500 },
  ];
}

function sampled(rssAt: (minute: number) => number): Entry[] {
  return Array.from({ length: 120 }, (_, minute) => {
    const processes = [{ name: "controller", pid: 1, rssMB: rssAt(minute), descriptors: 40, cpuMs: 0 }];
    return { type: "sample", atMs: minute * 60_000, processes, events: 0, load: 0 };
  });
}

test("probes count from an address's first answer on", () => {
  expect(probed(0, 0, 1, 0)).toMatchObject({ sent: 2, lost: [{ atMs: 3_000 }], silent: [] });
  expect(probed(0, 0)).toMatchObject({ sent: 0, silent: [address] });
});

test("lost probes and double answers belong to the fault during which they were sent", () => {
  const entries = [probed(1, 0, 0, 2, 0, 2), ...fault("speaker killed")];
  expect(probeFigures(entries)).toEqual([
    { during: "no fault", times: 0, lost: 1, lostInARow: 1, doubled: 1, overlapMs: 100 },
    { during: "speaker killed", times: 1, lost: 2, lostInARow: 2, doubled: 1, overlapMs: 100 },
  ]);
  expect(findings(entries)).toEqual(["no fault: 1 probes lost"]);
});

test("a planned move must lose nothing", () => {
  expect(findings([probed(1, 0, 1), ...fault("node drained")])).toEqual(["node drained: 1 probes lost"]);
});

test("a cut connection is a finding after a drain, but not after a crash", () => {
  const counts = { type: "clients", atMs: 0, connections: 60, cut: 20, requests: 200, failed: 1 };
  const clients = ["node drained", "link down", "node drained"].map((during) => ({ ...counts, during }));
  expect(findings([probed(1), ...clients])).toEqual(["node drained: 40 connections cut, 2 requests failed"]);
});

test("a takeover that does not come is a finding", () => {
  const entries = [probed(1, ...Array(21).fill(0)), ...fault("link down").slice(0, 1)];
  expect(findings(entries)).toEqual(["link down: 21 probes lost in a row"]);
});

test("two announcers for longer than a handover are a finding", () => {
  expect(findings([probed(1, 2, 2, 2, 1)])).toEqual(["no fault: two nodes answered for 2100 ms"]);
});

test("memory that stops growing when events expire is told from a leak", () => {
  const bounded = sampled((minute) => (minute === 119 ? 500 : 100 + Math.min(minute, 60) / 4));
  expect(processFigures(bounded, "controller")).toMatchObject({ earlySlope: 15, lateSlope: 0, peakMB: 500 });
  const leaking = sampled((minute) => 100 + minute / 4);
  expect(processFigures(leaking, "controller")).toMatchObject({ earlySlope: 15, lateSlope: 15 });
});
