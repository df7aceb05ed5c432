/**
 * Layer 2 on the main thread; the answers to ARP and NDP come from the data plane. Each speaker writes its own
 * ServiceL2Status objects, and reads all of them to find the last announcer. The console can ask it to probe addresses.
 */
export { Incumbents } from "./incumbents.ts";
export { Prober } from "./probe.ts";
export { L2Statuses } from "./statuses.ts";
