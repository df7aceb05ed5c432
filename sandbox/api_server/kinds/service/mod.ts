/** Services: allocation, defaults, and the validation of a real server. */
export type { ServiceSpec } from "#k8s/built_in/mod.ts";
export { ServiceAllocator } from "./allocator.ts";
export { holdingsOf, serviceStrategy } from "./strategy.ts";
