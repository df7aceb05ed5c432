import { expect, test } from "bun:test";
import { isProblemCode, problemTable } from "#core/problem/mod.ts";
import { formerNames } from "./former_names.ts";
import { isReasonCode, type ReasonCode, reason, reasonText, reasonTexts } from "./mod.ts";

const code = "rule.peer-source-family";
const sentence = '"::1" is not of the family of spec.peerAddress "192.0.2.1"';

test("a reason still has its parameters under the names of earlier releases", () => {
  const why = reason(code, { sourceAddress: "::1", peerAddress: "192.0.2.1" });
  expect(why.params).toEqual({
    sourceAddress: "::1",
    peerAddress: "192.0.2.1",
    spec: "::1",
    spec2: "192.0.2.1",
  });
  expect(reasonText(why)).toBe(sentence);
});

test("a reason that an earlier release stored has the same text", () => {
  expect(reasonText({ code, params: { spec: "::1", spec2: "192.0.2.1" } })).toBe(sentence);
});

test.each(Object.entries(formerNames))(
  "the text of %s has the present names, and no former one",
  (each, names) => {
    for (const [name, former] of Object.entries(names)) {
      expect(reasonTexts[each as ReasonCode]).toContain(`{${name}}`);
      expect(reasonTexts[each as ReasonCode]).not.toContain(`{${former}}`);
    }
  },
);

test("no parameter is named by a number or a single letter", () => {
  expect(Object.values(reasonTexts).filter((text) => /\{(\w|\w+\d)\}/.test(text))).toEqual([]);
});

test("a problem explains only reasons that exist, and each finding of a lint is a problem", () => {
  const explained = Object.values(problemTable).flatMap(({ explains }) => explains);
  const findings = Object.keys(reasonTexts).filter((code) => /^(lint|annotation|egress)\./.test(code));
  expect(explained.filter((code) => !isReasonCode(code))).toEqual([]);
  expect(findings.filter((code) => !isProblemCode(code))).toEqual([]);
});
