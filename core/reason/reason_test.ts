import { expect, test } from "bun:test";
import { isProblemCode, problemTable } from "#core/problem/mod.ts";
import { isReasonCode, reasonTexts } from "./mod.ts";

test("no parameter is named by a number or a single letter", () => {
  expect(Object.values(reasonTexts).filter((text) => /\{(\w|\w+\d)\}/.test(text))).toEqual([]);
});

test("a problem explains only reasons that exist, and each finding of a lint is a problem", () => {
  const explained = Object.values(problemTable).flatMap(({ explains }) => explains);
  const findings = Object.keys(reasonTexts).filter((code) => /^(lint|annotation|egress)\./.test(code));
  expect(explained.filter((code) => !isReasonCode(code))).toEqual([]);
  expect(findings.filter((code) => !isProblemCode(code))).toEqual([]);
});
