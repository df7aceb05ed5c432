import type { CardBytes } from "#core/load/mod.ts";
import { readKernelFile } from "./kernel_file.ts";

/** After its name, each line of /proc/net/dev has eight counters of received traffic, and then eight of sent traffic. */
const column = { receivedBytes: 0, sentBytes: 8 } as const;

/** The byte counters of each interface, by its name. Reading them needs no capability. */
export function cardBytes(read: (path: string) => string = readKernelFile): Map<string, CardBytes> {
  const cards = new Map<string, CardBytes>();
  for (const line of read("/proc/net/dev").split("\n").slice(2)) {
    const [name = "", rest] = line.split(":");
    const counters = rest?.trim().split(/\s+/).map(Number);
    if (counters)
      cards.set(name.trim(), {
        received: counters[column.receivedBytes] ?? 0,
        sent: counters[column.sentBytes] ?? 0,
      });
  }
  return cards;
}
