import { expect, test } from "bun:test";
import { CardLoads } from "./card_loads.ts";

/** Returns a function that lets eth0 carry these rates for a second. */
function card(loads: CardLoads) {
  const bytes = { receivedBytes: 7e12, sentBytes: 7e12, errors: 9 };
  let now = 0;
  loads.update(new Map([["eth0", { ...bytes }]]), now);
  return (receivedMbit: number, sentMbit: number, errors = 0) => {
    bytes.receivedBytes += receivedMbit * 125_000;
    bytes.errors += errors;
    bytes.sentBytes += sentMbit * 125_000;
    now += 1_000;
    loads.update(new Map([["eth0", { ...bytes }]]), now);
    return loads.of("eth0");
  };
}

test("a card is busy above 500 kbit/s in either direction, whatever it has carried before", () => {
  const pass = card(new CardLoads());
  expect(pass(0.5, 0.5)).toBeUndefined();
  expect(pass(0, 1)).toEqual({ receivedBitsPerSecond: 0, sentBitsPerSecond: 1e6 });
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

test("only recent errors count", () => {
  const loads = new CardLoads();
  const pass = card(loads);
  const hasErrorsAfter = (seconds: number, errors = 0) => {
    for (let second = 0; second < seconds; second++) pass(0, 0, errors);
    return loads.hasErrors("eth0");
  };
  expect([hasErrorsAfter(1), hasErrorsAfter(1, 3), hasErrorsAfter(30), hasErrorsAfter(1)]).toEqual([
    false,
    true,
    true,
    false,
  ]);
});
