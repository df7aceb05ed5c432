/**
 * Shadow mode: a controller that writes nothing and shows where it would decide differently from the active one, and
 * why.
 *
 * ```ts
 * const { changes } = takeover({ services, namespaces, config, heldPools, loadBalancerClass: "" });
 * for (const { service, kind, trace } of changes) console.log(service, kind, trace);
 * ```
 */
export { nothingCompared, Shadow } from "./shadow.ts";
export { takeover } from "./takeover.ts";
