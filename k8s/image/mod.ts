/** The parts of the image that the program itself must know. */

export { runInWorker, serveJob, workerEntry, workerScripts } from "./workers.ts";

/** Programs that the image has as links to ours in `/bin`. */
export const appletNames = ["arp", "ip", "wget"] as const;
export type AppletName = (typeof appletNames)[number];

/** Environment of the runtime. `bun run bench rest scale` measures with it, and takes other values from its own environment. */
export const runtimeEnvironment: Readonly<Record<string, string>> = {
  // The controller holds a request open for each speaker. By default `fetch` sends 256 at a time, and the others wait.
  BUN_CONFIG_MAX_HTTP_REQUESTS: "8192",
  // JavaScriptCore sizes its heap by the memory of the machine, which a Pod shares with all others. With 140 MB it
  // collects sooner. This is no limit: the heap still grows when it must.
  BUN_JSC_forceRAMSize: "140000000",
  // A heap grows by a quarter between two collections instead of doubling. Most of it is code, which is never garbage.
  BUN_JSC_smallHeapGrowthFactor: "1.25",
  BUN_JSC_mediumHeapGrowthFactor: "1.25",
  // A full collection is due when that quarter is less than this share of the heap. With the default of 1/3, it always would be.
  BUN_JSC_minEdenToOldGenerationRatio: "0.16",
  // By default there is a marking thread for each core. On heaps this small they mostly wait for each other, spinning.
  BUN_JSC_numberOfGCMarkers: "1",
  // The last tier of the JIT takes more CPU time to compile than its code saves here.
  BUN_JSC_useFTLJIT: "0",
  // Milliseconds between collections that no allocation asks for. With the default of 1,000 they are a third of the CPU time at rest.
  BUN_GC_TIMER_INTERVAL: "15000",
  // Seconds until each full collection of an idle main thread. A collection drops rarely used code, which then has to be loaded again.
  BUN_IDLE_GC_SECONDS: "10,600",
  // No reserve of heap blocks, and the free pages of a block go back to the kernel after every collection.
  BUN_JSC_useWarmUpMarkedBlocks: "0",
  BUN_JSC_decommitUnusedMarkedBlockPagesAfterEdenCollections: "1",
  // Milliseconds between the allocator's searches for free pages. With the default of 100, one follows every wake-up.
  MIMALLOC_PURGE_HOLES_MIN_INTERVAL: "5000",
};
