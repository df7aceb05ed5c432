import { expect, test } from "bun:test";
import { judgeLink, Neighbour } from "./network_check.ts";

/** A neighbour with this history, in which "+" is an answer and "-" a lost request. */
function neighbour(history: string, isGateway = false): Neighbour {
  const made = new Neighbour(isGateway);
  for (const outcome of history) {
    made.asked();
    if (outcome === "+") made.answered();
  }
  return made;
}

const good = "+".repeat(32);
const lossy = "++-".repeat(10);
const lost = `${good}----`;
const linkOf = (histories: string[], link = "works") =>
  judgeLink(
    histories.map((history) => neighbour(history)),
    { link, gateway: "none" },
  ).link;

test.each([
  ["no neighbour", [], "untested"],
  ["too few requests", ["---"], "untested"],
  ["a dead and a good neighbour", [lost, good], "works"],
  ["a lossy and a good neighbour", [lossy, good], "works"],
  ["only silent neighbours", [lost, lost], "unreachable"],
  ["only lossy neighbours", [lossy, lossy], "lossy"],
  ["one short outage", [`${lost}++`, `${lost}++`], "doubtful"],
])("a link with %s", (_, histories, expected) => {
  expect(linkOf(histories)).toBe(expected);
});

test("a lucky streak does not end the verdict of loss", () => {
  expect(linkOf([lossy + "+".repeat(20)], "lossy")).toBe("lossy");
  expect(linkOf([lossy + good], "lossy")).toBe("works");
});

test.each([
  [[], "none"],
  [[lost], "silent"],
  [[lost, good], "answers"],
])("the gateways %p give the result %s", (histories, gateway) => {
  const neighbours = [neighbour(good), ...histories.map((history) => neighbour(history, true))];
  expect(judgeLink(neighbours, { link: "works", gateway: "answers" })).toEqual({ link: "works", gateway });
});

/** A neighbour that was asked while the card was busy, and then while it was quiet. */
function underLoad(busy: string, quiet = ""): Neighbour {
  const made = new Neighbour(false);
  for (const [at, outcome] of [...busy, ...quiet].entries()) {
    made.asked(at < busy.length);
    if (outcome === "+") made.answered();
  }
  return made;
}

test("a flooded link is lossy, and is unreachable only if no request is answered", () => {
  const resultOf = (history: string, link: string) => judgeLink([underLoad(history)], { link }, true).link;
  expect(resultOf("---+-------+---+--------", "works")).toBe("lossy");
  expect(resultOf("-".repeat(32), "lossy")).toBe("unreachable");
  expect(resultOf("+++++--------", "unreachable")).toBe("unreachable");
});

test("losses belong to a load that has ended, until most of them have happened without it", () => {
  const isUnderLoad = (quiet: string) => judgeLink([underLoad(lossy, quiet)], { link: "lossy" }).isUnderLoad;
  expect(isUnderLoad("+".repeat(20))).toBe(true);
  expect(isUnderLoad("++-+++")).toBe(true);
  expect(isUnderLoad("++-".repeat(6))).toBeUndefined();
});

test("a busy card needs fewer gaps, because a link that TCP fills loses little", () => {
  const history = `${"+".repeat(14)}-+++++++++-+++++++`;
  expect(judgeLink([underLoad(history)], { link: "works" }, true).link).toBe("lossy");
  expect(judgeLink([underLoad("", history)], { link: "works" }).link).toBe("doubtful");
  expect(judgeLink([underLoad(`+-+++-${"+".repeat(20)}`)], { link: "works" }, true).link).toBe("lossy");
});

test("the losses of a load do not become a fault when other neighbours are asked", () => {
  const before = { link: "lossy", isUnderLoad: true };
  expect(judgeLink([underLoad("", "++++")], before)).toMatchObject(before);
  expect(judgeLink([underLoad("", "++++")], { link: "lossy" }).isUnderLoad).toBeUndefined();
});

test.each([
  [["++++++", "++++++"], true],
  [["++++++", "+++++"], undefined],
])("a lossy link whose neighbours have then answered %j has stopped losing: %p", (streaks, expected) => {
  const neighbours = streaks.map((streak) => neighbour(lossy + streak));
  expect(judgeLink(neighbours, { link: "lossy", gateway: "none" }).hasStoppedLosing).toBe(expected);
});
