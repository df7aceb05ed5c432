/** The speaker's nftables tables and return paths: installs what core decides, and reads the counters. */

export { type KernelPart, Reconciler } from "./reconciler.ts";
export { ReturnPaths } from "./return_paths.ts";
export { TrafficTables } from "./tables.ts";
