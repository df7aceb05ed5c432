/**
 * The served kinds: a row for each with its schema, columns and behaviour, and the registry of all of them.
 *
 * ```ts
 * const registry = new Registry();
 * registry.add(builtInKinds({ serviceAllocator, customResourceDefinitions }));
 * registry.find("", "v1", "services")?.kind; // "Service"
 * ```
 */

export { dns1035Label, dnsSubdomain, validateMetadata } from "#k8s/built_in/mod.ts";
export { builtInKinds } from "./built_in.ts";
export {
  apiVersionOf,
  compareVersions,
  type Kind,
  Registry,
  type ScalePaths,
  type Strategy,
} from "./kind.ts";
export { plainColumns } from "./other_columns.ts";
export { holdingsOf, ServiceAllocator } from "./service/mod.ts";
