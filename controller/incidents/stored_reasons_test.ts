import { expect, test } from "bun:test";
import { gunzipSync } from "node:zlib";
import { emptyRecord } from "#core/incidents/mod.ts";
import { reason, withCause } from "#core/reason/mod.ts";
import { decode, encode } from "./stored.ts";

const card = { node: "node1", interface: "eth0" };
const busiest = { busiestAddress: "192.0.2.1", service: "video/stream", rate: "94 Mbit/s" };
const full = withCause(
  "network.overloaded",
  { ...card, received: "98 Mbit/s", sent: "2.0 Mbit/s" },
  withCause("overload.by-address", busiest, reason("overload.quiet-left")),
);

function recordWith(why) {
  const span = { startedAt: 1_000, endedAt: 9_000 };
  const later = [{ at: 2_000, code: why.code, why }];
  return {
    ...emptyRecord,
    faults: [{ kind: "not-delivering", nodes: ["node1"], why, ...span }],
    outages: [{ service: "shop/web", about: "Node/node1", code: why.code, why, later, ...span }],
  };
}

test.each([full, reason("network.packet-loss", { ...card, subnet: "192.0.2.0/24" })])(
  "the reason $code is read as it was written",
  (why) => expect(decode(encode(recordWith(why), 10_000, undefined))).toEqual(recordWith(why)),
);

test("a full link is stored with a code that 0.8.0 knows, and without a sentence that it would show to tenants", () => {
  const json = gunzipSync(Buffer.from(encode(recordWith(full), 10_000, undefined), "base64")).toString();
  const { faults, outages } = JSON.parse(json);
  const codes = [faults[0], outages[0], outages[0].later[0]].map(({ why }) => why.code);
  expect(codes).toEqual(["network.packet-loss", "network.packet-loss", "network.packet-loss"]);
  expect(json).not.toContain("details");
});
