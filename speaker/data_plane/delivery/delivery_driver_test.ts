import { expect, test } from "bun:test";
import { DeliveryDriver } from "./delivery_driver.ts";

/** Without a link nothing is sent, so a request has its result as soon as it begins. */
function asked(...times: number[]) {
  const begun: number[] = [];
  const driver = new DeliveryDriver({ report: ({ id }) => begun.push(id) } as never);
  const destination = { address: "192.0.2.1", port: 80, from: "eth0", macs: ["02:00:00:00:00:02"] };
  for (const [id, at] of times.entries())
    driver.send([{ id, by: undefined, packets: [{ destination, syns: 8, acks: 0 }] }], at);
  return { driver, begun };
}

test("one request begins in each turn, and the next turn follows at once", () => {
  const { driver, begun } = asked(0, 0);
  driver.tick(1);
  expect([begun, driver.nextDeadline()]).toEqual([[0], 0]);
  driver.tick(2);
  expect([begun, driver.nextDeadline()]).toEqual([[0, 1], Infinity]);
});

test("requests whose round is over do not delay those of the next round", () => {
  const { driver, begun } = asked(0, 0, 400);
  driver.tick(600);
  expect([begun, driver.nextDeadline()]).toEqual([[2], Infinity]);
});
