import { expect, test } from "bun:test";
import { reason, withCause } from "#core/reason/mod.ts";
import { words } from "./i18n/mod.ts";
import { incidentSummary, outageCauseText } from "./incident_text.ts";

const error = "NOTIFICATION sent: Hold Timer Expired (neither KEEPALIVE nor UPDATE for 9 s)";
const lost = reason("bgp.session-lost", { peer: "router", address: "192.168.50.1", error });
const outage = (name, code, why, more = {}) => ({
  ...{ service: `default/${name}`, code, why, startedAt: 0, endedAt: 35_000 },
  ...more,
});
const summaryOf = (outages, language = "en", more = {}) =>
  incidentSummary({ id: "", startedAt: 0, endedAt: 35_000, outages, ...more }, 100_000, words(language));

test("the headline has one cause, and the protocol's words are in the details", () => {
  const outages = [outage("d", "bgp.session-down", lost)];
  const { headlines, details } = summaryOf(outages, "en", { isUnobserved: true });
  expect(headlines).toEqual([
    "default/d was down for 35 s because the BGP session with 192.168.50.1 was down.",
  ]);
  expect(details).toEqual([
    expect.stringContaining(error),
    expect.stringContaining("outages may be missing"),
  ]);
  expect(summaryOf(outages, "ko").headlines).toEqual([
    "default/d 서비스가 35초 동안 중단되었습니다. 192.168.50.1 라우터와의 BGP 세션이 끊겼기 때문입니다.",
  ]);
});

test("Services with different causes get a headline each", () => {
  const outages = [outage("a", "announce.no-endpoints"), outage("d", "bgp.session-down", lost)];
  expect(summaryOf(outages).headlines).toEqual([
    "default/a was down for 35 s because no Pod was ready.",
    "default/d was down for 35 s because the BGP session with 192.168.50.1 was down.",
  ]);
});

test("the headline has the cause that lasted longest, and the details have all in order", () => {
  const later = [{ at: 3_000, code: "bgp.session-down", why: lost }];
  const { headlines, details } = summaryOf([outage("d", "announce.no-endpoints", undefined, { later })]);
  expect(headlines[0]).toContain("because the BGP session");
  expect(details).toEqual([
    "Reported at the start: no Pod was ready.",
    expect.stringMatching(/^Reported after 3 s: the BGP session with 192.168.50.1 is down/),
  ]);
});

test("many Services are counted in one headline, also if the cause names the port of each", () => {
  const refused = (port) => reason("delivery.refused", { address: "192.0.2.1", port });
  const outages = [1, 2, 3, 4, 5].map((port) => outage(`web${port}`, "delivery.refused", refused(port)));
  expect(summaryOf(outages)).toEqual({
    headlines: ["5 Services were down for 35 s because requests did not get through."],
    details: ["The Services were default/web1, default/web2, default/web3 and 2 more."],
  });
});

test("a list has the cause as a sentence, which never changes the case of a name", () => {
  const textOf = (code, why) => outageCauseText(outage("d", code, why), 100_000, words("en"));
  expect(textOf("announce.no-endpoints")).toBe("No Pod was ready.");
  expect(textOf("all-off")).toBe("No node was running.");
  expect(textOf("delivery.nodes-apart", reason("delivery.nodes-apart", { node: "a", other: "b" }))).toBe(
    "a and b could not reach each other.",
  );
});

test.each([
  [
    "an older release",
    "bgp.session-down",
    reason("bgp.session-failing", { peer: "tor", error }),
    "the session with BGPPeer tor was down",
  ],
  ["a newer release", "future.problem", reason("state.other"), "requests did not get through"],
  ["a record without values", "bgp.other-as", undefined, "no node announced the address"],
])("an outage from %s has a true headline", (_, code, why, cause) => {
  expect(summaryOf([outage("d", code, why)]).headlines).toEqual([
    `default/d was down for 35 s because ${cause}.`,
  ]);
});

test("nodes that failed together share a headline", () => {
  const fault = { kind: "cut-off", nodes: ["a", "b"], startedAt: 0, endedAt: 35_000 };
  expect(summaryOf([], "en", { fault }).headlines).toEqual(["a, b were isolated for up to 35 s."]);
});

test("the headline of a network fault names the node, the card and the fault", () => {
  const why = reason("network.no-carrier", { node: "a", interface: "eth1" });
  const fault = { kind: "not-delivering", nodes: ["a"], why, startedAt: 0, endedAt: 35_000 };
  expect(summaryOf([], "en", { fault }).headlines).toEqual([
    "a had a network fault for 35 s: eth1 of a had no carrier.",
  ]);
});

test("the details of a full link name its rates once, also if no Service had an outage", () => {
  const why = withCause(
    "network.overloaded",
    { node: "a", interface: "eth1", received: "98 Mbit/s", sent: "2.0 Mbit/s" },
    withCause("overload.by-other-traffic", {}, reason("overload.quiet-left")),
  );
  const fault = { kind: "not-delivering", nodes: ["a"], why, startedAt: 0, endedAt: 35_000 };
  for (const outages of [[], [outage("d", why.code, why, { isPartial: true })]]) {
    const { headlines, details } = summaryOf(outages, "en", { fault });
    expect(headlines[0]).toBe("a had a network fault for 35 s: the link of a on eth1 was full.");
    expect(details).toEqual([expect.stringContaining("receives 98 Mbit/s")]);
  }
});
