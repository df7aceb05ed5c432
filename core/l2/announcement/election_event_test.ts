import { describe, expect, test } from "bun:test";
import { reason } from "#core/reason/mod.ts";
import { momentOf, testEpochMs } from "#core/time/testing/mod.ts";
import type { Layer2Entry } from "../election/types.ts";
import { type ElectionContext, electionEvent } from "./election_event.ts";

const address = "192.0.2.1";
const entry = (rank: Layer2Entry["rank"], winner?: string, more: Partial<Layer2Entry> = {}): Layer2Entry => ({
  ...{ address, rank, services: ["shop/web"], interfaces: [], ...more },
  ...(winner !== undefined && { winner }),
});
const context: ElectionContext = {
  ...{ node: "node1", now: momentOf(1_000), isStarting: false, record: undefined, lost: undefined },
  incumbentOf: () => undefined,
  member: () => ({ state: "alive", lastHeardAt: testEpochMs + 990 }),
  canTake: () => true,
};

describe("electionEvent()", () => {
  const here = entry("first", "node1");
  test.each<[string, Layer2Entry | undefined, Partial<ElectionContext>, object | undefined]>([
    ["nobody had it", undefined, {}, { kind: "started", startedAt: momentOf(1_000) }],
    [
      "nobody has had it since a loss",
      undefined,
      { lost: { from: "node2", at: momentOf(400) } },
      { kind: "returned", from: "node2", startedAt: momentOf(400) },
    ],
    [
      "its announcer failed",
      entry("second", "node2"),
      { member: () => ({ state: "dead", lastHeardAt: testEpochMs + 380 }) },
      { kind: "moved", from: "node2", why: { code: "move.node-lost" }, startedAt: momentOf(380) },
    ],
    [
      "its announcer left",
      entry("second", "node2"),
      { member: () => ({ state: "left", lastHeardAt: testEpochMs + 380 }) },
      { kind: "moved", from: "node2", why: { code: "move.left" } },
    ],
    ["its announcer lives, and reports the move", entry("second", "node2"), {}, undefined],
    [
      "the speaker restarts, and had it before",
      undefined,
      { isStarting: true, incumbentOf: () => "node1" },
      { kind: "returned" },
    ],
    [
      "the speaker starts, and no status names an announcer",
      undefined,
      { isStarting: true },
      { kind: "started", why: { code: "move.speaker-started" } },
    ],
    [
      "the speaker restarts, and another had it",
      undefined,
      { isStarting: true, incumbentOf: () => "node2" },
      undefined,
    ],
  ])("this node is elected: %s", (_, before, more, arrival) => {
    const event = electionEvent({ address, after: here, ...(before && { before }) }, { ...context, ...more });
    expect(event).toMatchObject({ type: "elected", services: ["shop/web"], needsProbe: false });
    if (arrival) expect(event).toMatchObject({ arrival });
    else expect(event).toHaveProperty("arrival", undefined);
  });

  const record = { address, state: "announced" } as ElectionContext["is"];
  const noEndpoints = reason("announce.no-endpoints");
  test.each<[string, Layer2Entry | undefined, object]>([
    [
      "another comes first",
      entry("second", "node2"),
      { to: "node2", canTake: true, isUnwanted: false, why: { code: "move.preferred" } },
    ],
    [
      "nobody can",
      entry("none", undefined, { blocked: noEndpoints }),
      { canTake: false, isUnwanted: false, why: noEndpoints },
    ],
    ["the Service is gone", undefined, { canTake: false, isUnwanted: true, why: { code: "move.withdrawn" } }],
  ])("this node had it: %s", (_, after, expected) => {
    const change = { address, before: here, ...(after && { after }) };
    expect(electionEvent(change, { ...context, record })).toMatchObject({
      type: "lost-election",
      ...expected,
    });
    expect(electionEvent(change, context)).toBeUndefined();
  });
});

test("a restarted speaker returns to a shared address if it announced any of its Services", () => {
  const after = entry("first", "node1", { services: ["shop/new", "shop/web"] });
  const incumbentOf = (service: string) => (service === "shop/web" ? "node1" : undefined);
  const event = electionEvent({ address, after }, { ...context, isStarting: true, incumbentOf });
  expect(event).toHaveProperty("arrival.kind", "returned");
});

test("an address does not move from this node to itself", () => {
  const own = entry("first", "node1");
  const event = electionEvent({ address, before: own, after: own }, { ...context, member: () => undefined });
  expect(event).toHaveProperty("arrival", undefined);
});
