import { expect, test } from "bun:test";
import { problemCodes, problemTable } from "#core/problem/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { words } from "./i18n/mod.ts";
import { serviceRemedy } from "./problem_text.ts";

const en = words("en");

test("every problem has a remedy in both languages, which its cause does not repeat", () => {
  for (const code of problemCodes) {
    expect(words("ko").remedy({ code }), code).toMatch(/[가-힣]/);
    for (const own of [en, words("ko")]) expect(own.cause(reason(code))).not.toContain(own.remedy({ code }));
  }
});

test("a problem's message has its remedy, for events and kubectl", () => {
  const why = reason("annotation.foreign", { name: "a", own: "b" });
  expect([en.cause(why), en.remedy({ code: why.code, why })]).toEqual([
    "a is read by another load balancer, not by this one",
    "Use b instead",
  ]);
  expect(en.reason(why)).toBe("a is read by another load balancer, not by this one. Use b instead");
});

test("a reason that is a problem too gives its own remedy", () => {
  const problem = { code: "service.partial", why: reason("bgp.session-down", { peer: "tor" }) };
  expect(en.remedy(problem)).toBe(problemTable["bgp.session-down"].remedy.en);
});

test("a Service's summary is followed by the remedy, but never by one without its values", () => {
  const problem = { code: "conflict.two-nodes", why: reason("conflict.two-nodes", { nodes: "a, b" }) };
  expect(serviceRemedy(problem, en)).toBe(problemTable["conflict.two-nodes"].remedy.en);
  expect(serviceRemedy({ code: "service.stuck-in-deletion" }, en)).toBeUndefined();
});

test("a Service that no node announces gets the remedy for its node, and is never sent to explain by explain", () => {
  const unannounced = (why) => serviceRemedy({ code: "service.unannounced", why }, en);
  expect(unannounced(reason("announce.node-excluded", { node: "node1" }))).toMatch(
    /from node1, .*speaker\.ignoreExcludeLB=true\)$/,
  );
  expect(unannounced(reason("announce.no-candidate"))).toBeUndefined();
});
