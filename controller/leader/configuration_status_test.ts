import { expect, test } from "bun:test";
import { secretPath } from "#core/report/mod.ts";
import { readyStatus } from "./configuration_status.ts";

const issue = (path: string) => ({
  kind: "BGPPeer",
  name: "tor",
  path,
  code: "x",
  message: `${path}: wrong`,
});
const reasonOf = (...input: Parameters<typeof readyStatus>) => readyStatus(...input).conditions[0]?.reason;

test("a verdict about a Secret stays while no speaker answers, but not for another generation", () => {
  const status = readyStatus({}, 3, [issue(secretPath)], { doSpeakersAnswer: true });
  expect(status.conditions).toMatchObject([
    { status: "False", reason: "SecretUnusable", observedGeneration: 3 },
  ]);
  expect(readyStatus({ status }, 3, [], { doSpeakersAnswer: false })).toEqual(status);
  expect(reasonOf({ status }, 3, [], { doSpeakersAnswer: true })).toBe("Accepted");
  expect(reasonOf({ status }, 4, [], { doSpeakersAnswer: false })).toBe("Accepted");
});

test("the message has every issue, within the limit of a condition", () => {
  const messageOf = (paths: string[]) =>
    readyStatus({}, 1, paths.map(issue), { doSpeakersAnswer: true }).conditions[0]?.message;
  expect(messageOf(["spec.b", "spec.a"])).toBe("spec.a: wrong; spec.b: wrong");
  expect(messageOf(Array.from({ length: 10_000 }, (_, index) => `spec.addresses[${index}]`))).toHaveLength(
    32_768,
  );
});
