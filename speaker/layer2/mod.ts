/**
 * The layer 2 work of the main thread; the data plane's thread answers ARP and NDP. Each speaker writes its own
 * ServiceL2Status objects, and reads all of them to find the last announcing node. The console can ask it to probe
 * addresses.
 */
export { Incumbents } from "./incumbents.ts";
export { Prober } from "./probe.ts";
export { L2Statuses } from "./statuses.ts";
