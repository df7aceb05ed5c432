// @lane background
/** A switch with dynamic ARP inspection shuts a port down at more than 15 frames a second. MetalLB exceeds that with eight addresses. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { isAll } from "../run_all/runs.ts";
import type { ArpRates } from "./arp_rates.ts";
import { limitMs, simCommand } from "./sim_command.ts";

setDefaultTimeout(limitMs);
const { sim } = simCommand("arp_rates.ts");

async function ratesOf(situation: string, addresses: number): Promise<ArpRates> {
  const rates: ArpRates = JSON.parse((await sim(situation, addresses)).output);
  expect(rates.failure).toBeUndefined();
  expect(rates.announcedMs).toBeNumber();
  return rates;
}

const usual = [
  ["new", 1, 400],
  ["new", 7, 1_500],
  ["failover", 7, 1_000],
];
const rare = [
  ["new", 3, 400],
  ["released", 1, 4_000],
  ["released", 7, 25_000],
  ["failover", 4, 1_000],
  ["failover-with-gateway", 7, 1_000],
  ["update", 7, 5_000],
  ["deaf", 7, 45_000],
];

test.each([...usual, ...(isAll ? rare : [])])(
  "%s, with %d addresses: the limit holds, and all are announced within %d ms and as often as by MetalLB",
  async (situation, addresses, withinMs) => {
    const { peak, announcedMs, requests, replies } = await ratesOf(situation, addresses);
    expect(peak).toBeLessThanOrEqual(15);
    expect(announcedMs).toBeLessThan(withinMs);
    expect(Math.min(requests, replies)).toBeGreaterThanOrEqual(5);
  },
);

if (isAll)
  test.each(["short-outage", "pause", "isolated"])(
    "%s: the limit holds while seven addresses move and return",
    async (situation) => {
      const { peak, announcedMs } = await ratesOf(situation, 7);
      expect(peak).toBeLessThanOrEqual(15);
      expect(announcedMs).toBeLessThan(1_000);
    },
  );

test("eight new addresses do not wait, because MetalLB exceeds the limit with them too", async () => {
  expect((await ratesOf("new", 8)).announcedMs).toBeLessThan(400);
});

if (isAll)
  test.each([120, 250])(
    "at rest, the limit holds while %d addresses are checked and refreshed",
    async (addresses) => {
      const { peak, requests, replies, checks, unansweredChecks } = await ratesOf("rest", addresses);
      expect(peak).toBeLessThanOrEqual(15);
      expect(Math.min(requests, replies)).toBeGreaterThanOrEqual(1);
      expect(checks).toBeGreaterThanOrEqual(4 * addresses);
      expect(unansweredChecks).toBeLessThan(checks / 10);
    },
  );
