import { type Parse, type ParsedObject, readEach } from "./accept.ts";
import { type Alias, parseAliases } from "./community.ts";
import { checkAdvertisement, checkPeer, checkPool, noEchoForIpv6 } from "./conflicts.ts";
import type { Report } from "./field_reader.ts";
import { reject } from "./field_reader.ts";
import { issuesOf, keyOf } from "./object_issues.ts";
import { ObjectsInForce } from "./objects_in_force.ts";
import { parseBgpAdvertisement, parseL2Advertisement, withPools } from "./parse_advertisement.ts";
import { parseBfdProfile } from "./parse_bfd_profile.ts";
import { parsePeer } from "./parse_peer.ts";
import { parsePool } from "./parse_pool.ts";
import { comparePrecedence } from "./precedence.ts";
import type { BgpPeer, CommunityText, Config, ConfigIssue, ConfigResources } from "./types.ts";

export interface ParsedConfig {
  readonly config: Config;
  readonly issues: ConfigIssue[];
}

/**
 * Parses all objects of the API group to one {@link Config} and the rejected ones. Objects are accepted one after the
 * other, as if each had just been written, starting with the one that was in force longest (see `precedence.ts`). An object
 * that conflicts with earlier ones is rejected, and its last accepted version stays in effect. The order of the lists
 * does not matter. `previous` is the configuration in force until now.
 */
export function parseConfig(resources: ConfigResources, previous?: Config): ParsedConfig {
  const first = settle(resources, previous, new Map());
  // A change may have lost against one that was rejected in a later round, so it gets a second chance.
  return (first.rounds > 2 ? settle(resources, previous, first.lastConflicts) : first).parsed;
}

/** An earlier version that returns may conflict with objects accepted since, so all are checked again. */
function settle(
  resources: ConfigResources,
  previous: Config | undefined,
  known: Conflicts,
): { parsed: ParsedConfig; rounds: number; lastConflicts: Conflicts } {
  const reverted = new Map(known);
  let lastConflicts = known;
  for (let rounds = 1; ; rounds++) {
    const { conflicts, ...parsed } = acceptInOrder(resources, previous, reverted);
    if (conflicts.size === 0) return { parsed, rounds, lastConflicts };
    for (const [key, issues] of conflicts) reverted.set(key, issues);
    lastConflicts = conflicts;
  }
}

/** For objects of one kind: how each is checked against those in force, and joins them. */
function stepsOf<T>(
  candidates: readonly ParsedObject<T>[],
  check?: (value: T, report: Report) => void,
  accept?: (value: T) => void,
) {
  return candidates.map((candidate) => ({
    candidate,
    check: (report: Report) => check?.(candidate.value, report),
    accept: () => accept?.(candidate.value),
  }));
}

type Conflicts = Map<string, readonly ConfigIssue[]>;

/** `conflicts`: changes that cannot be in force together with the others, though an earlier version can. */
function acceptInOrder(
  resources: ConfigResources,
  previous: Config | undefined,
  reverted: ReadonlyMap<string, readonly ConfigIssue[]>,
): ParsedConfig & { conflicts: Conflicts } {
  const { nodes, secrets } = resources;
  const issues: ConfigIssue[] = [];
  const conflicts: Conflicts = new Map();
  const accepted = new Set<ParsedObject<object>>();
  const inForce = new ObjectsInForce(nodes);
  const read = <List extends keyof Config>(list: List, parse: Parse<Config[List][number]>) =>
    readEach<Config[List][number]>(resources[list], previous?.[list] ?? [], reverted, issues, parse);

  const aliases = acceptCommunities(resources, reverted, issues);
  const profiles = read("bfdProfiles", parseBfdProfile);
  const profileOf = new Map(profiles.map((profile) => [profile.value.name, profile]));
  // A profile whose echoMode was just enabled is checked last, so that a conflict is reported for the profile.
  const hasEcho = ({ bfdProfile }: BgpPeer) => {
    const { earlier, value } = profileOf.get(bfdProfile ?? "") ?? {};
    return (earlier ?? value)?.echoMode ?? false;
  };
  const pools = read("pools", parsePool);
  // If a Secret is gone, the last accepted version stays in effect with its password.
  const peers = read("peers", (spec, resource) => parsePeer(spec, resource, secrets));
  const l2Advertisements = read("l2Advertisements", parseL2Advertisement);
  const bgpAdvertisements = read("bgpAdvertisements", (spec, resource) =>
    parseBgpAdvertisement(spec, resource, aliases),
  );

  const checkPeerAndProfile = (peer: BgpPeer, report: Report): void => {
    const { bfdProfile } = peer;
    if (bfdProfile !== undefined && !profileOf.has(bfdProfile)) {
      const known = [...profileOf.keys()].join(", ") || "none";
      reject(report, "spec.bfdProfile", "rule.peer-bfd-profile-unknown", { bfdProfile, known });
    }
    checkPeer(inForce, peer, hasEcho(peer), report);
  };
  const steps = [
    ...stepsOf(pools, checkPool.bind(undefined, inForce), (pool) => inForce.addPool(pool)),
    ...stepsOf(peers, checkPeerAndProfile, (peer) => inForce.addPeer(peer, hasEcho(peer))),
    ...stepsOf(bgpAdvertisements, checkAdvertisement.bind(undefined, inForce), (ad) =>
      inForce.addAdvertisement(ad),
    ),
    ...stepsOf<object>([...l2Advertisements, ...profiles]),
  ].sort((a, b) => comparePrecedence(a.candidate, b.candidate));
  for (const { candidate, check, accept } of steps) {
    const against = issuesOf(candidate.resource);
    check(against.report);
    if (against.issues.length === 0) {
      accepted.add(candidate);
      accept();
      if (candidate.isEarlier) issues.push(...candidate.issues.map(staysInForce));
    } else if (candidate.earlier && !candidate.isEarlier) {
      conflicts.set(keyOf(candidate.resource), against.issues);
    } else if (!candidate.resource.isRemembered) {
      issues.push(...(candidate.isEarlier ? candidate.issues : against.issues));
    }
  }
  for (const profile of profiles) {
    if (!profile.value.echoMode || profile.earlier?.echoMode !== false) continue;
    const against = issuesOf(profile.resource);
    for (const { value } of peers.filter((peer) => accepted.has(peer))) {
      if (value.bfdProfile === profile.value.name)
        noEchoForIpv6.peer(inForce, value, "spec.echoMode", against.report);
    }
    if (against.issues.length > 0) conflicts.set(keyOf(profile.resource), against.issues);
  }

  const valuesOf = <T extends object>(candidates: readonly ParsedObject<T>[]) =>
    candidates.filter((candidate) => accepted.has(candidate)).map(({ value }) => value);
  const poolsInForce = valuesOf(pools);
  return {
    config: {
      pools: poolsInForce,
      l2Advertisements: withPools(valuesOf(l2Advertisements), poolsInForce),
      bgpAdvertisements: withPools(valuesOf(bgpAdvertisements), poolsInForce),
      peers: valuesOf(peers),
      bfdProfiles: valuesOf(profiles),
    },
    issues,
    conflicts,
  };
}

function staysInForce(issue: ConfigIssue): ConfigIssue {
  return { ...issue, message: `${issue.message}; the last accepted version stays in effect` };
}

/** Communities by alias. If two objects define an alias, the older one counts. */
function acceptCommunities(
  { communities }: ConfigResources,
  reverted: ReadonlyMap<string, readonly ConfigIssue[]>,
  issues: ConfigIssue[],
): Map<string, CommunityText> {
  const parse: Parse<{ name: string; aliases: Alias[] }> = (spec, { metadata }) => ({
    name: metadata.name,
    aliases: parseAliases(spec),
  });
  const owners = new Map<string, Alias & { object: string }>();
  const candidates = readEach(communities, undefined, reverted, issues, parse).sort(comparePrecedence);
  for (const { resource, value, isEarlier, issues: own } of candidates) {
    const against = issuesOf(resource);
    for (const { name, path } of value.aliases) {
      const other = owners.get(name)?.object;
      if (other === undefined) continue;
      reject(against.report, path, "rule.community-duplicate", { name, other });
    }
    issues.push(...(isEarlier ? own.map(staysInForce) : against.issues));
    if (against.issues.length > 0) continue;
    for (const alias of value.aliases) owners.set(alias.name, { ...alias, object: value.name });
  }
  return new Map([...owners.values()].map(({ name, value }) => [name, value]));
}
