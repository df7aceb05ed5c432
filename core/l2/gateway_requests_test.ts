import { expect, test } from "bun:test";
import { parseAddress, parsePrefix } from "#core/net/mod.ts";
import { GatewaySchedule, linksToAskOn } from "./gateway_requests.ts";

test("thousands of addresses are each due twice, 100 a second, and then never again", () => {
  const schedule = new GatewaySchedule<number>();
  const addresses = Array.from({ length: 3_000 }, (_, index) => index);
  for (const address of [...addresses, ...addresses, -1]) schedule.start(address);
  schedule.stop(-1);
  const due: number[] = [];
  for (let now = 0; now < 60_000; now += 50) {
    if (now % 1_000 === 0) expect(due.length).toBe(now / 10);
    due.push(...schedule.takeDue(now));
  }
  expect(due).toEqual([...addresses, ...addresses]);
  expect(schedule.nextDeadline()).toBe(Infinity);
});

test("a request is repeated after 2 s", () => {
  const schedule = new GatewaySchedule<string>();
  schedule.start("a");
  expect([0, 1_999, 2_000].map((now) => schedule.takeDue(now))).toEqual([["a"], [], ["a"]]);
});

test("a gateway in another subnet is asked only if no interface has the address's subnet", () => {
  const links = ["10.0.0.0/24", "10.0.1.0/24"].map((text) => ({ connected: [parsePrefix(text)] }));
  expect(linksToAskOn(parseAddress("10.0.1.9"), links)).toEqual([links[1]]);
  expect(linksToAskOn(parseAddress("10.0.2.9"), links)).toEqual(links);
});

test("a postponed request is still followed by its repetition", () => {
  const schedule = new GatewaySchedule<string>();
  schedule.start("a");
  expect(schedule.takeDue(0)).toEqual(["a"]);
  schedule.postpone("a", 700);
  expect([schedule.nextDeadline(), schedule.takeDue(700)]).toEqual([700, ["a"]]);
  expect([schedule.takeDue(2_700), schedule.nextDeadline()]).toEqual([["a"], Infinity]);
});
