import { expect, test } from "bun:test";
import { encodeSpeakerFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { none } from "#core/config/testing/mod.ts";
import { testSpeaker } from "../testing/mod.ts";

const facts = (isLate) => ({
  type: "facts",
  node: "node2",
  facts: encodeSpeakerFacts({ interfaces: [], stableSince: 1, flaps: 0, isAnswering: true, isLate }),
});

test("a speaker that is late changes no node's facts, so the other parts need not decide again", () => {
  const speaker = testSpeaker({ hasDataPlane: true });
  const play = (...events) => {
    for (const event of [...events, { type: "tick" }]) speaker.apply(event, { wallMs: 1e9, steadyMs: 0 });
    return speaker.view;
  };
  const { nodeFacts } = play(
    { type: "config", config: parseConfig(none).config },
    { type: "node", name: "node2", view: { name: "node2", labels: {} } },
    { type: "pods", pods: [{ nodeName: "node2", podIP: "192.168.1.12", ready: true }] },
    { type: "member", node: "node2", state: "alive", lastHeardAt: 0, at: 0 },
    facts(undefined),
    { type: "synced" },
    { type: "ring-ready" },
  );
  expect(nodeFacts).toMatchObject([{ name: "node2", facts: { stableSince: 1 } }]);
  expect(play(facts(true)).lateSpeakers).toEqual(["node2"]);
  expect(speaker.view.nodeFacts).toBe(nodeFacts);
  expect(play(facts(undefined)).lateSpeakers).toEqual([]);
});
