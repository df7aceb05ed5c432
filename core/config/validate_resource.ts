import { reason } from "#core/reason/mod.ts";
import { listOfKind } from "./kinds.ts";
import { issueOf, keyOf } from "./object_issues.ts";
import { parseConfig } from "./parse_config.ts";
import { youngest } from "./precedence.ts";
import type { Config, ConfigIssue, ConfigResources, Resource } from "./types.ts";

/** Missing objects may be applied a moment later, because `kubectl apply` of a file follows no order. */
const mayBecomeValid: ReadonlySet<string> = new Set([
  "peer.bfd-profile-unknown",
  "peer.secret-unknown",
  "advertisement.community-unknown",
]);

/** Whether an object that is applied at the same time can solve the issue. */
export function mayEndSoon({ code }: ConfigIssue): boolean {
  return mayBecomeValid.has(code);
}

/** Issues that another object causes, and that end when it changes. */
const conflicts: ReadonlySet<string> = new Set([
  "pool.overlap",
  "pool.aggregate-too-wide",
  "pool.local-pref-conflict",
  "pool.steering-conflict",
  "pool.echo-ipv6",
  "peer.same-target",
  "peer.echo-ipv6",
  "advertisement.aggregation-too-short",
  "advertisement.local-pref-conflict",
  "advertisement.steering-conflict",
  "advertisement.echo-ipv6",
  "community.duplicate",
  "object.takes-out-of-force",
]);

export function isConflict({ code }: ConfigIssue): boolean {
  return conflicts.has(code);
}

/**
 * Why admission must reject this object: its own faults, and conflicts with objects in force. Issues that a later
 * object can solve do not count. `inForce` is the configuration in force; by default that of `stored`.
 */
export function validateResource(
  resource: Resource,
  stored: ConfigResources,
  inForce: Config = parseConfig(stored).config,
): ConfigIssue[] {
  if (!listOfKind[resource.kind]) return [];
  const subject = keyOf(resource);
  return validateChange({ written: [resource], removed: [] }, stored, inForce).flatMap((issue) => {
    if (mayBecomeValid.has(issue.code)) return [];
    if (`${issue.kind}/${issue.name}` === subject) return [issue];
    const params = { kind: issue.kind, name: issue.name, details: issue.message };
    return issueOf(resource, "spec", reason("object.takes-out-of-force", params));
  });
}

/** Objects that are written and deleted together. */
export interface ConfigChange {
  readonly written: readonly Resource[];
  readonly removed: readonly Resource[];
}

/** The objects after the change. In a conflict, a written one loses against those that stay as they are. */
export function resourcesAfter(stored: ConfigResources, { written, removed }: ConfigChange): ConfigResources {
  const changed = new Set([...written, ...removed].map(keyOf));
  const lists = Object.entries(listOfKind).map(([kind, list]) => [
    list,
    [
      ...stored[list].filter((object) => !changed.has(keyOf(object))),
      ...written
        .filter((object) => object.kind === kind)
        .map((object) => ({ ...object, metadata: { ...object.metadata, creationTimestamp: youngest } })),
    ],
  ]);
  return { ...stored, ...Object.fromEntries(lists) };
}

/** The issues of the written objects, and of the others that the change would make invalid. */
export function validateChange(
  change: ConfigChange,
  stored: ConfigResources,
  inForce: Config,
): ConfigIssue[] {
  const was = parseConfig(stored, inForce);
  const written = new Set(change.written.map(keyOf));
  // A rejected write must not leave an earlier version.
  const earlier = Object.entries(listOfKind).flatMap(([kind, list]) =>
    list === "communities"
      ? []
      : [[list, was.config[list].filter(({ name }) => !written.has(`${kind}/${name}`))]],
  );
  const { issues } = parseConfig(resourcesAfter(stored, change), Object.fromEntries(earlier));
  const known = new Set(was.issues.map(({ kind, name }) => `${kind}/${name}`));
  return issues.filter(({ kind, name }) => written.has(`${kind}/${name}`) || !known.has(`${kind}/${name}`));
}

/** Why this object may not be deleted: as in MetalLB, a BFDProfile that a BGPPeer names. */
export function validateRemoval(resource: Resource, others: ConfigResources): ConfigIssue[] {
  if (resource.kind !== "BFDProfile") return [];
  const { name } = resource.metadata;
  const users = others.peers.filter(
    ({ spec }) => (spec as { bfdProfile?: unknown } | null | undefined)?.bfdProfile === name,
  );
  if (users.length === 0) return [];
  const peers = users.map(({ metadata }) => `"${metadata.name}"`).sort();
  const why = reason("bfd-profile.in-use", { name, peers: peers.join(", ") });
  return [issueOf(resource, "metadata.name", why)];
}
