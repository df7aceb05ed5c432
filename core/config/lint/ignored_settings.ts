/**
 * Finds valid settings of advertisements and peers that have no effect beside the other settings. A setting is left out if its
 * purpose is met anyway, such as `minimumTtl` on a single-hop session, which accepts only the highest TTL.
 */
import { formatDuration } from "#core/duration/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { bgpAnnotations, l2Annotations, nodeAnnotations, peerAnnotations } from "../annotations/table.ts";
import { overridePeers } from "../node_overrides.ts";
import { origins } from "../origins.ts";
import { isSentTo } from "../return_peers.ts";
import { matchesAnySelector, matchesSelector } from "../selector.ts";
import type {
  BfdProfile,
  BgpAdvertisement,
  BgpPeer,
  Config,
  ConfigIssue,
  L2Advertisement,
  NodeLabels,
} from "../types.ts";
import { type ConfigFinding, finding, type LintFacts, noEffect, settingFinding } from "./types.ts";

type Ignored = Generator<[setting: string, cause: Reason]>;

export function lintIgnoredSettings(
  config: Config,
  { nodes = [], terminationGraceMs }: LintFacts,
): ConfigFinding[] {
  const about = (kind: string, name: string, ignored: Ignored): ConfigFinding[] =>
    Array.from(ignored, ([setting, cause]) => settingFinding(kind, name, noEffect(setting, cause)));
  const unrestricted = config.l2Advertisements.filter(isUnrestricted);
  // A Node's annotations can replace the AS numbers, and so decide whether a session is internal.
  const overridden = nodes.map((node) => overridePeers(config.peers, node));
  const sessions = nodes.length > 0 ? overridden.flatMap(({ peers }) => peers) : config.peers;
  return [
    ...config.l2Advertisements.flatMap((ad) => [
      ...about("L2Advertisement", ad.name, restrictions(ad, unrestricted, nodes)),
      ...about("L2Advertisement", ad.name, preferences(ad, nodes)),
    ]),
    ...config.bgpAdvertisements.flatMap((ad) => about("BGPAdvertisement", ad.name, attributes(ad, sessions))),
    ...config.peers.flatMap((peer) => about("BGPPeer", peer.name, peerSettings(peer))),
    ...config.bfdProfiles.flatMap((profile) => about("BFDProfile", profile.name, echo(profile, sessions))),
    ...overridden.flatMap(({ issues }) => issues.flatMap(ofNodeIssue)),
    ...config.peers.flatMap((peer) => shortShutdown(peer, terminationGraceMs)),
  ];
}

function isUnrestricted(ad: L2Advertisement): boolean {
  const { nodeSelectors, serviceSelectors, interfaces, interfacePatterns = [] } = ad;
  return [nodeSelectors, serviceSelectors, interfaces, interfacePatterns].every(({ length }) => length === 0);
}

/** Advertisements add up, so one cannot restrict what another allows. */
function* restrictions(
  ad: L2Advertisement,
  unrestricted: readonly L2Advertisement[],
  nodes: readonly NodeLabels[],
): Ignored {
  if (ad.pools.size === 0 || isUnrestricted(ad)) return;
  const other = unrestricted.find(({ pools }) => ad.pools.isSubsetOf(pools));
  if (!other) return;
  // Selectors that match no node have a finding of their own.
  if (nodes.length > 0 && !nodes.some(({ labels }) => matchesAnySelector(ad.nodeSelectors, labels))) return;
  const cause = reason("ignored.wider-advertisement", { advertisement: other.name });
  // The selectors also say to which nodes the preferences apply.
  if (ad.nodeSelectors.length > 0 && ad.preferredNodeSelectors.length === 0)
    yield ["spec.nodeSelectors", cause];
  if (ad.interfaces.length > 0) yield ["spec.interfaces", cause];
  if (ad.interfacePatterns) yield [l2Annotations.interfaces.name, cause];
}

function* preferences(ad: L2Advertisement, nodes: readonly NodeLabels[]): Ignored {
  if (ad.preferredNodeSelectors.length === 0) return;
  const selected = nodes.filter(({ labels }) => matchesAnySelector(ad.nodeSelectors, labels));
  const isAnyPreferred = ad.preferredNodeSelectors.some(({ preference }) =>
    selected.some(({ labels }) => matchesSelector(preference, labels)),
  );
  if (selected.length > 0 && !isAnyPreferred)
    yield ["spec.preferredNodeSelectors", reason("ignored.no-preferred-node")];
}

/** Routers assume 100 for a route without LOCAL_PREF, and MetalLB reads 0 as "not set". */
const neutralLocalPrefs: readonly number[] = [0, 100];

/** RFC 4271 §5.1.5 forbids LOCAL_PREF towards external peers, and §5.1.2 a longer AS path towards internal ones. */
function* attributes(ad: BgpAdvertisement, sessions: readonly BgpPeer[]): Ignored {
  const hasLocalPref = !neutralLocalPrefs.includes(ad.localPref ?? 0);
  if (!hasLocalPref && !ad.asPathPrepend) return;
  const receivers = sessions.filter(({ name }) => isSentTo([ad], name));
  if (receivers.length === 0) return;
  if (hasLocalPref && !receivers.some(isInternal)) yield ["spec.localPref", reason("ignored.external-peers")];
  if (ad.asPathPrepend && receivers.every(isInternal)) {
    const setting = ad.isPrependInSpec ? "spec.asPathPrepend" : bgpAnnotations.asPathPrepend.name;
    yield [setting, reason("ignored.internal-peers")];
  }
}

function isInternal({ dynamicASN, peerASN, localASN, myASN }: BgpPeer): boolean {
  return dynamicASN === "internal" || peerASN === (localASN ?? myASN);
}

const bgpPort = 179;

function* peerSettings(peer: BgpPeer): Ignored {
  const { acceptRoutes, acceptRoutesLimit } = peerAnnotations;
  if (!peer.routeImport && acceptRoutesLimit.text(origins.get(peer)?.metadata ?? {}) !== undefined)
    yield [acceptRoutesLimit.name, reason("ignored.needs-annotation", { name: acceptRoutes.name })];
  if (peer.connection === "passive" && peer.peerPort !== bgpPort)
    yield ["spec.peerPort", reason("ignored.passive-peer", { port: bgpPort })];
}

/** Echo works neither over several hops (RFC 5883 §3) nor with link-local addresses, which a peer with an interface has. */
function* echo({ name, echoMode }: BfdProfile, sessions: readonly BgpPeer[]): Ignored {
  const users = echoMode ? sessions.filter(({ bfdProfile }) => bfdProfile === name) : [];
  const isWithoutEcho = (peer: BgpPeer): boolean =>
    peer.ebgpMultiHop || peer.interface !== undefined || (peer.isTtlSecured === true && !isInternal(peer));
  if (users.length > 0 && users.every(isWithoutEcho)) yield ["spec.echoMode", reason("ignored.no-echo")];
}

/** A wrong entry in a Node's annotation rejects nothing. The BGPPeer's own value applies instead. */
function ofNodeIssue({ name, path, why }: ConfigIssue): ConfigFinding[] {
  const annotation = Object.values(nodeAnnotations).find((each) => each.path === path);
  return annotation && why ? [settingFinding("Node", name, noEffect(annotation.name, why))] : [];
}

function shortShutdown({ name, gracefulShutdownMs = 0 }: BgpPeer, graceMs = Infinity): ConfigFinding[] {
  if (gracefulShutdownMs <= graceMs) return [];
  const params = { wanted: formatDuration(gracefulShutdownMs), limit: formatDuration(graceMs) };
  return [
    finding(
      "BGPPeer",
      name,
      peerAnnotations.gracefulShutdown.path,
      reason("lint.shutdown-cut-short", params),
    ),
  ];
}
