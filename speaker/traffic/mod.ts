/** The speaker's nftables tables: installs what core decides, and reads the counters. */
export { TrafficTables } from "./tables.ts";
