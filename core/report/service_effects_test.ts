import { expect, test } from "bun:test";
import { reason } from "#core/reason/mod.ts";
import { serviceEffects } from "./service_effects.ts";
import type { Effects } from "./shapes/prediction.ts";

const none: Effects = {
  ...{ unreachable: [], staying: [], addresses: [], announcers: [], refused: [] },
  ...{ sessions: [], routes: [], unknown: [], more: 0 },
};
const [why, otherWhy] = [reason("predict.stays", { node: "a" }), reason("predict.not-shown")];

test("a Service has one entry with its worst fate, and the worst come first", () => {
  const lost = { service: "z/lost", before: ["192.0.2.1"], after: [], why: otherWhy };
  const addresses = [
    { service: "a/new", before: [], after: ["192.0.2.4"] },
    { service: "a/other", before: ["192.0.2.2"], after: ["192.0.2.3"] },
    lost,
  ];
  expect(serviceEffects({ ...none, addresses, unreachable: [{ service: "z/lost", why }] })).toMatchObject([
    { service: "z/lost", fate: "unreachable", why, addresses: lost },
    { service: "a/other", fate: "readdressed" },
    { service: "a/new", fate: "addressed" },
  ]);
});

test("both addresses of a Service that safe mode moves are in one entry", () => {
  const move = { service: "a/web", from: "node1", to: "node2" };
  const moves = [
    { ...move, address: "2001:db8::1", whyAvoided: why },
    { ...move, address: "192.0.2.1" },
  ];
  expect(serviceEffects(none, moves)).toEqual([{ service: "a/web", fate: "avoided", why, moves }]);
});
