import type { CardCounters } from "#core/load/mod.ts";
import { readKernelFile } from "./kernel_file.ts";

/** After its name, each line of /proc/net/dev has eight counters of received traffic, and then eight of sent traffic. */
const column = { receivedBytes: 0, receiveErrors: 2, sentBytes: 8, sendErrors: 10 } as const;

/** The counters of each interface, by its name. Reading them needs no capability. */
export function cardCounters(read: (path: string) => string = readKernelFile): Map<string, CardCounters> {
  const cards = new Map<string, CardCounters>();
  for (const line of read("/proc/net/dev").split("\n").slice(2)) {
    const [name = "", rest] = line.split(":");
    const counters = rest?.trim().split(/\s+/).map(Number);
    const countOf = (counter: keyof typeof column): number => counters?.[column[counter]] ?? 0;
    if (counters)
      cards.set(name.trim(), {
        receivedBytes: countOf("receivedBytes"),
        sentBytes: countOf("sentBytes"),
        errors: countOf("receiveErrors") + countOf("sendErrors"),
      });
  }
  return cards;
}

/** The speed that the card reports, in bits per second. A virtual card often reports none. */
export function cardSpeed(card: string): number | undefined {
  const megabits = Number(readKernelFile(`/sys/class/net/${card}/speed`));
  return megabits > 0 ? megabits * 1e6 : undefined;
}
