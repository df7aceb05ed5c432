import { noRouting } from "#core/kernel/mod.ts";
import type { Kernel } from "../../../../speaker/kernel/mod.ts";
import type { Host } from "./lan.ts";
import { currentProcess } from "./process.ts";

/** A speaker's transactions, as data, go to its node's tables. What the rules do with a packet is tested on the real kernel. */
export function kernelOf({ tables }: Host): Kernel {
  return {
    changed() {},
    readTable: async (name) => tables.list(name, performance.now()),
    readRoutes: async () => ({ main: noRouting, policy: noRouting, foreign: [] }),
    readLinks: async () => ({ subnets: [], strict: [], defaults: [] }),
    /** `nft` takes its time, so speakers disagree for a moment. */
    async apply({ table, changes }) {
      const { random, scheduler, name } = currentProcess();
      await Bun.sleep(10 + random() ** 4 * 300);
      try {
        tables.apply(table, changes, performance.now());
      } catch (error) {
        scheduler.fail("no-crash", `the kernel refuses a transaction of ${name}: ${error.message}`);
      }
    },
    isResolved: async () => true,
    countConnections: async () => 0,
    close() {},
  };
}
