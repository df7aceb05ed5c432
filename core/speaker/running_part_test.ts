import { expect, test } from "bun:test";
import { essentialPart } from "./part.ts";
import { LonePart, testSpeaker } from "./testing/mod.ts";

/** Runs a part whose decisions are the values that `read` returns. */
function reading(inputs, read, { declared = {}, members = {} } = {}) {
  const create = () => ({ decide: (view) => [read(view)], ...members });
  const part = new LonePart(essentialPart({ inputs, ...declared, create }), { config: {} });
  return (steadyMs: number, ...events) => {
    for (const event of events) part.play(event);
    part.tick({ now: { steadyMs } });
    return part.actions.splice(0);
  };
}
const node = (name) => ({ type: "node", name, view: { name } });
const service = (name) => ({ type: "service", service: name, view: { name } });
const cpuLimit = (millicores) => ({ type: "cpu-limit", millicores });

test("a part decides once, and again only when a value that it needs has changed", () => {
  const at = reading(
    { needs: ["nodes"], consults: ["services"] },
    (view) => view.nodes.size + view.services.size,
  );
  const decisions = [at(0), at(1), at(2, service("a")), at(3, node("a"), node("b")), at(4)];
  expect(decisions).toEqual([[0], [], [], [3], []]);
});

test("a part's view has no value that the part has not declared", () => {
  const at = reading({ needs: ["nodes"] }, (view) => Object.keys(view).sort());
  expect(at(0)).toEqual([["nodes", "now", "settings", "skipped", "tables", "takeChanged"]]);
});

test("a pause holds changes of Services back, but not those of nodes", () => {
  const at = reading({ needs: ["nodes", "services"] }, ({ nodes, services }) => nodes.size + services.size, {
    declared: { pauseMs: 100 },
  });
  expect([at(0), at(99, service("a")), at(100), at(101, node("a"))]).toEqual([[0], [], [1], [2]]);
});

test("an idle part does not decide for a change of a Service, but sees it at its next decision", () => {
  const at = reading({ needs: ["nodes", "services"] }, ({ takeChanged }) => takeChanged("services"), {
    members: { isIdle: true },
  });
  expect([at(0), at(1, service("a")), at(2, node("a"))]).toEqual([[true], [], [true]]);
});

test("a value counts as changed until the part has asked about it", () => {
  const at = reading({ needs: ["nodes", "cpuLimitMillicores"] }, ({ cpuLimitMillicores, takeChanged }) =>
    cpuLimitMillicores ? "later" : takeChanged("nodes"),
  );
  const decisions = [
    at(0),
    at(1, cpuLimit(100), node("a")),
    at(2, cpuLimit()),
    at(3, cpuLimit(100)),
    at(4, cpuLimit()),
  ];
  expect(decisions.flat()).toEqual([true, "later", true, "later", false]);
});

test("a value that equals the last one wakes no reader", () => {
  const at = reading({ needs: ["defaultGateways"] }, ({ defaultGateways }) => defaultGateways.length);
  const gateways = () => ({ type: "gateways", gateways: ["192.168.1.1"] });
  expect([at(0), at(1, gateways()), at(2, gateways())]).toEqual([[0], [1], []]);
});

test("the configuration is empty until it has arrived, and no part decides with the empty one", () => {
  const speaker = testSpeaker();
  const now = { steadyMs: 0, wallMs: 0 };
  const { config } = speaker.view;
  expect([config.pools, speaker.nextDeadline(now)]).toEqual([[], Infinity]);
  speaker.apply({ type: "config", config }, now);
  expect(speaker.nextDeadline(now)).toBe(0);
});
