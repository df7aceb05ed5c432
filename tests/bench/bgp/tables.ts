/**
 * How long a table of /32s takes to reach a router and to be withdrawn; the session is up before the clock
 * starts.
 */
import { eventually } from "../../support/eventually.ts";
import { cpuMsOf, median, table } from "../measure.ts";
import { announcers } from "./announcers.ts";
import type { Link } from "./link.ts";
import { type Receiver, receivers } from "./receivers.ts";

export interface Pairing {
  readonly to: keyof typeof receivers;
  readonly from: keyof typeof announcers;
  readonly counts: readonly number[];
  /** Times are the median of this many rounds in one session; default 1. */
  readonly turns?: number;
}

const limitMs = 60_000;

export async function measureTables(link: Link, pairings: readonly Pairing[]): Promise<void> {
  const rows: (string | number)[][] = [];
  for (const { to, from, counts, turns = 1 } of pairings) {
    const receiver = link.kept(await receivers[to](link.pair.router));
    const announcer = link.kept(await announcers[from](link.pair.speaker));
    await eventually("a session", async () => (await receiver.routes()) === 0, limitMs);
    for (const count of counts) {
      const cpuMs = async () => (announcer.pid ? await cpuMsOf(announcer.pid) : Number.NaN);
      const step = async (verb: "announce" | "withdraw"): Promise<number> => {
        const tookMs = await until(receiver, verb === "announce" ? count : 0, () => announcer[verb](count));
        // FRR selects best paths later, which must not count towards the next step.
        await Bun.sleep(100 + count / 40);
        return tookMs;
      };
      const cpuBefore = await cpuMs();
      const before = sent(link, receiver);
      const inMs = [await step("announce")];
      const full = sent(link, receiver);
      const outMs = [await step("withdraw")];
      const empty = sent(link, receiver);
      while (inMs.length < turns) {
        inMs.push(await step("announce"));
        outMs.push(await step("withdraw"));
      }
      const messages = [full.updates - before.updates, empty.updates - full.updates];
      const bytes = [full.bytes - before.bytes, empty.bytes - full.bytes];
      rows.push([
        to,
        from,
        count,
        median(inMs),
        median(outMs),
        ((await cpuMs()) - cpuBefore) / turns,
        ...messages,
        ...bytes.map((each) => each / count),
      ]);
    }
    await link.endAll();
  }
  const headings = [
    "to",
    "from",
    "routes",
    "all there ms",
    "all gone ms",
    "sender CPU ms",
    "UPDATEs",
    "to withdraw",
  ];
  table("IPv4 /32 over eBGP", [...headings, "bytes a route", "to withdraw"], rows);
}

export async function until(
  receiver: Receiver,
  count: number,
  work: () => Promise<unknown>,
): Promise<number> {
  const startedAt = performance.now();
  await work();
  await eventually(`${count} routes`, async () => (await receiver.routes()) === count, limitMs, 1);
  return performance.now() - startedAt;
}

function sent(link: Link, receiver: Receiver): { bytes: number; updates: number } {
  return { bytes: link.bytesSent(), updates: receiver.updates() };
}
