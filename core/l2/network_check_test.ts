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
const linkOf = (histories: string[], link = "works", traffic = "quiet") =>
  judgeLink(
    histories.map((history) => neighbour(history)),
    { link, gateway: "none" },
    traffic,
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

test("a link that TCP fills loses little, and is lossy too", () => {
  expect(linkOf([`${"+".repeat(14)}-+++++++++-+++++++`])).toBe("lossy");
});

test("ordinary traffic does not delay the verdict about a link that is cut off", () => {
  expect(linkOf([lost, lost], "doubtful", "busy")).toBe("unreachable");
  expect(linkOf([`-${"+".repeat(20)}----`, lost], "doubtful", "quiet")).toBe("unreachable");
});

test.each([
  ["the traffic has risen since the last answer", [lost, lost], "risen"],
  ["an answer has come between the losses", [`${good}---+----`, lost], "busy"],
])("a silent link may be flooded if %s", (_, histories, traffic) => {
  expect(linkOf(histories, "doubtful", traffic)).toBe("doubtful");
});

test("a flooded link is unreachable only if no request is answered", () => {
  expect(linkOf(["---+-------+---+--------"], "lossy", "busy")).toBe("lossy");
  expect(linkOf(["-".repeat(32)], "lossy", "busy")).toBe("unreachable");
  expect(linkOf(["+++++--------"], "unreachable", "busy")).toBe("unreachable");
});

const gatewayOf = (node: Neighbour, gateway: Neighbour, link = "works") =>
  judgeLink([node, gateway], { link, gateway: "answers" }, "busy").gateway;

test("on a lossy link, the gateway is silent only after another node has answered often", () => {
  const after = (count: number) =>
    gatewayOf(neighbour(lossy), neighbour(good + "-".repeat(count), true), "lossy");
  expect([after(4), after(21), after(24)]).toEqual(["untested", "untested", "silent"]);
});

test("a gateway is not silent while its other frames arrive, unless it never answers", () => {
  const gateway = neighbour(lost, true);
  const after = (requests: number, isHeard: boolean) => {
    for (let count = 0; count < requests; count++) {
      gateway.asked();
      if (isHeard) gateway.heard();
    }
    return gatewayOf(neighbour(good), gateway);
  };
  expect([after(50, true), after(3, false), after(1, false)]).toEqual(["untested", "untested", "silent"]);
  expect([after(1, true), after(100, true)]).toEqual(["untested", "silent"]);
});

test.each([
  [["++++++", "++++++"], true],
  [["++++++", "+++++"], undefined],
])("a lossy link whose neighbours have then answered %j has stopped losing: %p", (streaks, expected) => {
  const neighbours = streaks.map((streak) => neighbour(lossy + streak));
  expect(judgeLink(neighbours, { link: "lossy", gateway: "none" }).hasStoppedLosing).toBe(expected);
});

const withLostSyns = (histories: string[], link = "works") =>
  judgeLink(
    histories.map((history) => neighbour(history)),
    { link, gateway: "none" },
    "busy",
    true,
  ).link;

test("while SYNs are lost, one gap more than an outage explains makes a link lossy", () => {
  const [once, twice] = [`${good}-+++`, `${good}-+++-+`];
  expect(linkOf([once, twice], "works", "busy")).toBe("doubtful");
  expect(withLostSyns([once, twice])).toBe("lossy");
  expect(withLostSyns([once, once])).toBe("doubtful");
  expect(withLostSyns([good, `${twice}-+`])).toBe("works");
});

test("while SYNs are lost, a lossy link needs twice as many answers in a row", () => {
  expect(withLostSyns([lossy + good], "lossy")).toBe("lossy");
  expect(withLostSyns([lossy + good + good], "lossy")).toBe("works");
});
