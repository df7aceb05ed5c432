/** The one driver of nftables, routing rules and routes. `core/kernel` has the data, and `core/speaker/part.ts` its sources. */
export { type Kernel, LinuxKernel } from "./linux.ts";
export { Reconciler } from "./reconciler.ts";
export { type KernelRequest, kernelAsker } from "./requests.ts";
export { kernelTables } from "./tables.ts";
