import { expect, test } from "bun:test";
import { CardLoads } from "./card_loads.ts";

/** Returns a function that lets eth0 carry these rates for a second. */
function card(loads: CardLoads) {
  const bytes = { received: 7e12, sent: 7e12 };
  let now = 0;
  loads.update(new Map([["eth0", { ...bytes }]]), now);
  return (receivedMbit: number, sentMbit: number) => {
    bytes.received += receivedMbit * 125_000;
    bytes.sent += sentMbit * 125_000;
    now += 1_000;
    loads.update(new Map([["eth0", { ...bytes }]]), now);
    return loads.of("eth0");
  };
}

test("a card is busy from 5 Mbit/s in either direction, whatever it has carried before", () => {
  const pass = card(new CardLoads());
  expect(pass(4, 4)).toBeUndefined();
  expect(pass(0, 5)).toEqual({ receivedBitsPerSecond: 0, sentBitsPerSecond: 5e6 });
});

test("a short pause leaves a card busy, but no longer receiving", () => {
  const loads = new CardLoads();
  const pass = card(loads);
  pass(100, 0);
  expect(loads.isReceiving("eth0")).toBe(true);
  expect([pass(0, 0), pass(0, 0), pass(0, 0), pass(0, 0)].map(Boolean)).toEqual([true, true, true, false]);
  pass(0, 100);
  expect(loads.isReceiving("eth0")).toBe(false);
});

test("counters that begin again are no traffic", () => {
  expect(card(new CardLoads())(-1_000, -1_000)).toBeUndefined();
});
