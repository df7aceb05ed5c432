/*
 * Validates the configuration objects (pools, advertisements, peers and so on) for the cluster state and for previews of a
 * change.
 */
import {
  type Config,
  type ConfigIssue,
  type ConfigResources,
  listOfKind,
  parseConfig,
  type Resource,
} from "#core/config/mod.ts";
import type { NodeView } from "#core/ipam/mod.ts";

/** The configuration's objects, and the result of their validation. */
export interface ValidatedConfiguration {
  /** The objects as they are stored, whether accepted or rejected. */
  readonly resources: ConfigResources;
  /** The configuration that is in effect. */
  readonly config: Config;
  readonly issues: readonly ConfigIssue[];
  /** The pools that are rejected or have just vanished. Services keep their addresses from these pools. */
  readonly heldPools: ReadonlySet<string>;
  /** The held pools that were deleted together with their CustomResourceDefinition. */
  readonly lostPools: ReadonlySet<string>;
}

/** Validates all objects. A rejected object stays in effect in the version that `previous` has. */
export function validateConfiguration(
  objects: ConfigResources,
  nodes: readonly NodeView[],
  previous: Config | undefined,
): ValidatedConfiguration {
  const resources = { ...objects, nodes: nodes.length > 0 ? nodes : undefined };
  const { config, issues } = parseConfig(resources, previous);
  const stored = new Set(objects.pools.map(({ metadata }) => metadata.name));
  const heldPools = stored.difference(new Set(config.pools.map(({ name }) => name)));
  return { resources, config, issues, heldPools, lostPools: new Set() };
}

/** The configuration after one object is written, or is deleted if `object` is undefined. */
export function configurationAfter(
  before: ValidatedConfiguration,
  nodes: readonly NodeView[],
  { kind, name, object }: { kind: string; name: string; object: Resource | undefined },
): ValidatedConfiguration {
  const list = listOfKind[kind];
  if (!list) return before;
  const others = before.resources[list].filter(({ metadata }) => metadata.name !== name);
  const resources = { ...before.resources, [list]: object ? [...others, object] : others };
  return validateConfiguration(resources, nodes, before.config);
}
