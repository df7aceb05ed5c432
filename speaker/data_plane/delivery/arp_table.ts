import type { Mac } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { neighbourMacs } from "#io/mod.ts";

/** The delivery check looks a node up for each Service that does not answer, and one reading can take milliseconds. */
const readEveryMs = 1_000;

/** A recent copy of the kernel's ARP table. */
export class ArpTable {
  #macs: ReadonlyMap<string, Mac> = new Map();
  #readAt: SteadyMs = -Infinity;

  constructor(private readonly read: () => ReadonlyMap<string, Mac> = neighbourMacs) {}

  macOf(address: string, now: SteadyMs): Mac | undefined {
    if (now >= this.#readAt + readEveryMs) {
      this.#macs = this.read();
      this.#readAt = now;
    }
    return this.#macs.get(address);
  }
}
