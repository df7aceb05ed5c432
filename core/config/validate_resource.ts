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
  const list = listOfKind[resource.kind];
  if (!list) return [];
  const before = stored[list].find(({ metadata }) => metadata.name === resource.metadata.name);
  const metadata = { ...resource.metadata, creationTimestamp: youngest };
  const rest = stored[list].filter((other) => other !== before);
  const was = parseConfig(stored, inForce);
  const after = { ...stored, [list]: [...rest, { ...resource, metadata }] };
  // A rejected write must not leave an earlier version.
  const others = list === "communities" ? [] : was.config[list].filter(({ name }) => name !== metadata.name);
  const { issues } = parseConfig(after, { ...was.config, [list]: others });
  const subject = keyOf(resource);
  const known = new Set(was.issues.map(({ kind, name }) => `${kind}/${name}`));
  return issues.flatMap((issue) => {
    const key = `${issue.kind}/${issue.name}`;
    if (mayBecomeValid.has(issue.code)) return [];
    if (key === subject) return [issue];
    if (known.has(key)) return [];
    const params = { kind: issue.kind, name: issue.name, details: issue.message };
    return issueOf(resource, "spec", reason("object.takes-out-of-force", params));
  });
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
