import { expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { BlackoutWatch } from "./blackout.ts";
import { visibilityOf } from "./outage_evidence.ts";
import { emptyRecord } from "./record.ts";

function stateOf(running: string, off: string) {
  const cluster = new TestCluster().configure().lead();
  const members = [...off].map((node) => ({ node, state: "dead", isNodeDead: true }));
  for (const node of off) cluster.node(node, { isUnreachable: true }).speaker(node).silence(node);
  for (const node of running) cluster.speaker(node, { members, startedAt: 100_000 });
  return cluster.state;
}

test("the controller observes a cluster in which most nodes are switched off", () => {
  expect(visibilityOf(stateOf("ab", "cde"))).toBe("clear");
});

test("a controller that hears only one speaker may be isolated together with the API server", () => {
  expect(visibilityOf(stateOf("a", "bcde"))).toBe("blind");
});

test("an outage of all running speakers is recorded although most nodes are switched off", () => {
  const record = { ...emptyRecord, observed: [{ startedAt: 0, endedAt: 10_000 }] };
  const found = new BlackoutWatch(100_000).detect(stateOf("ab", "cde"), record, 101_000);
  expect(found?.faults).toMatchObject([{ blackout: "all-speakers" }]);
});

test("an update of speakers whose reports could not be read is no outage of all speakers", () => {
  const record = { ...emptyRecord, observed: [{ startedAt: 0, endedAt: 10_000 }] };
  const watch = new BlackoutWatch(50_000);
  const cluster = new TestCluster().configure().lead();
  for (const node of "ab")
    cluster.speaker(node).send({ type: "speakerRefused", pod: `speaker-${node}`, why: "token-refused" });
  expect(watch.detect(cluster.state, record, 51_000)).toBeUndefined();
  expect(watch.detect(stateOf("ab", ""), record, 101_000)).toBeUndefined();
});
