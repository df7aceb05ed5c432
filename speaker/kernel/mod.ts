/**
 * The driver for nftables, routing rules and routes. The speaker's parts declare the state that they want, in the types
 * of `core/kernel`.
 */
export { type Kernel, LinuxKernel } from "./linux.ts";
export { Reconciler } from "./reconciler.ts";
export { type KernelRequest, kernelAsker } from "./requests.ts";
export { kernelTables } from "./tables.ts";
