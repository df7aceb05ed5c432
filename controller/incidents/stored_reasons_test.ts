import { expect, test } from "bun:test";
import { gunzipSync } from "node:zlib";
import { emptyRecord } from "#core/incidents/mod.ts";
import { reason, withCause } from "#core/reason/mod.ts";
import { decode, encode } from "./stored.ts";

const card = { node: "node1", interface: "eth0" };
const busiest = { busiestAddress: "192.0.2.1", service: "video/stream", rate: "94 Mbit/s" };
const rates = { received: "98 Mbit/s", sent: "2.0 Mbit/s" };
const traffic = withCause("overload.by-address", busiest, reason("overload.quiet-left"));
const full = withCause("network.overloaded", { ...card, ...rates }, traffic);

function recordWith(why) {
  const span = { startedAt: 1_000, endedAt: 9_000 };
  const later = [{ at: 2_000, code: why.code, why }];
  return {
    ...emptyRecord,
    faults: [{ kind: "not-delivering", nodes: ["node1"], why, ...span }],
    outages: [{ service: "shop/web", about: "Node/node1", code: why.code, why, later, ...span }],
  };
}

const stored = (why) =>
  gunzipSync(Buffer.from(encode(recordWith(why), 10_000, undefined), "base64")).toString();
const where = { ...card, subnet: "192.0.2.0/24" };
const lossy = withCause("network.packet-loss", where, withCause("loss.on-busy-card", rates, traffic));

test.each([full, lossy, reason("network.packet-loss", where)])(
  "the reason $code is read as it was written",
  (why) => expect(decode(encode(recordWith(why), 10_000, undefined))).toEqual(recordWith(why)),
);

test("packet loss is stored without a sentence that the previous release would show to tenants", () => {
  expect(stored(lossy)).not.toContain("details");
});

test("a full link that 0.9.0 has stored as packet loss is read as a full link", () => {
  const former = reason("network.packet-loss", full.params);
  const { faults, outages } = decode(encode(recordWith(former), 10_000, undefined));
  expect([faults[0].why, outages[0].why, outages[0].later[0].why]).toEqual([full, full, full]);
});
