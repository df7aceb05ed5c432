/*
 * `metallb status` and `explain` reach only the API server, and status objects do not say that a speaker is unreachable or that
 * another host has an address. The leader therefore publishes that part of the speakers' reports in an annotation of its
 * ConfigurationState. This file writes and reads that annotation. It holds nothing that changes in an idle cluster, such as
 * counters.
 *
 * The field names are stored. A "proof" is a result of the delivery check, and a "silent" speaker does not answer the controller.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */

import { gunzipSync, gzipSync } from "node:zlib";
import * as v from "valibot";
import {
  type AddressProof,
  type AddressRecord,
  byService,
  type ClusterEvent,
  type ClusterState,
  dampedUntilMs,
  isDead,
  phaseOf,
  podLosses,
  type SpeakerMember,
  type SpeakerState,
  speakerRefusals,
} from "#core/cluster/mod.ts";
import {
  missingRightSchema,
  reasonSchema,
  skippedServiceSchema,
  stoppedFeatureSchema,
} from "#core/cluster/shapes/mod.ts";
import { configurationStateAnnotations, serviceAnnotations } from "#core/config/mod.ts";
import { parseAddresses } from "#core/net/mod.ts";
import {
  addressesOnNodes,
  avoidsDeadNodes,
  clusterOf,
  droppedBy,
  hasWorked,
  isOfSilentNode,
  isWaitingInVain,
  lacksBfd,
  proofOfAddress,
  refusingSpeakers,
  reportedProofs,
  settledEgress,
  sharedMacs,
  silentSpeakers,
  staleRoutes,
} from "#core/report/mod.ts";
import { parseSpeakerState } from "#server/controller/mod.ts";

export const reportsAnnotation: string = configurationStateAnnotations.speakerReports.name;

/** An object's annotations may have 256 KiB together. */
const bytesMax = 200_000;
/** The size limit of the JSON in a compressed annotation. */
const unpackedBytesMax = 64_000_000;
/** The length limit of each list about one speaker. */
const recordsMax = 20;
/** The length limit of each list about Services. */
const servicesMax = 200;
/** The most check results of all speakers together. Compressed, they take a quarter of `bytesMax`. */
const proofsMax = 2_000;

/** Matches `metallb/speaker` and `metallb-speaker` in any registry. */
const metallbSpeakerImage = /metallb[/-]speaker(?:[:@]|$)/;

const publishedSchema = v.object({
  /** The leader's Pod. */
  by: v.string(),
  denials: v.array(missingRightSchema),
  /** Services whose status or annotation another program keeps changing. */
  otherWriters: v.optional(v.array(v.tuple([v.string(), reasonSchema]))),
  apiAddress: v.optional(v.array(v.object({ service: v.string(), why: reasonSchema }))),
  helmValues: v.optional(
    v.object({
      refusal: v.optional(v.string()),
      keptEdits: v.optional(v.array(v.object({ kind: v.string(), name: v.string(), text: v.string() }))),
    }),
  ),
  notificationFailure: v.optional(v.string()),
  /** The endpoints that `metallb.io/endpoint-delay` holds back, with their times, which EndpointSlices lack. */
  youngEndpoints: v.optional(v.array(v.tuple([v.string(), v.string(), v.number()]))),
  /** Services that have waited too long for an announcement. */
  overdue: v.optional(v.array(v.string())),
  /** Since when each starting Service has waited for its first ready Pod. */
  starting: v.optional(v.array(v.tuple([v.string(), v.number()]))),
  /** How each Service without endpoints has lost the last one. */
  podLosses: v.optional(v.array(v.tuple([v.string(), v.picklist(podLosses)]))),
  knownFailures: v.optional(
    v.array(
      v.object({
        service: v.string(),
        address: v.string(),
        port: v.number(),
        cause: v.optional(v.literal("refused")),
        node: v.string(),
      }),
    ),
  ),
  livingNodes: v.optional(v.array(v.string())),
  staleRoutes: v.optional(
    v.array(
      v.object({
        node: v.string(),
        peers: v.array(v.string()),
        until: v.number(),
        isAbandoned: v.optional(v.literal(true)),
        isHeld: v.optional(v.literal(true)),
      }),
    ),
  ),
  refusing: v.optional(v.array(v.object({ node: v.string(), why: v.picklist(speakerRefusals) }))),
  fullController: v.optional(v.string()),
  isMarking: v.optional(v.boolean()),
  /** Dead nodes whose Pods stay ready because of the safety limit. */
  heldBack: v.optional(v.array(v.string())),
  /** The leader's own stopped features and skipped Services. */
  stoppedFeatures: v.optional(v.array(stoppedFeatureSchema)),
  skippedServices: v.optional(v.array(skippedServiceSchema)),
  hasMoreProofs: v.optional(v.boolean()),
  /** The speakers, by the name of their Pod. */
  speakers: v.record(
    v.string(),
    v.object({
      silent: v.optional(v.object({ at: v.number(), problem: v.string() })),
      /** Some fields of the speaker's report. */
      state: v.optional(v.record(v.string(), v.unknown())),
      /** Some fields of the sessions that are down, or lack graceful restart or BFD, by BGPPeer. */
      down: v.optional(v.record(v.string(), v.record(v.string(), v.unknown()))),
    }),
  ),
});
export type PublishedReports = v.InferOutput<typeof publishedSchema>;
type PublishedSpeaker = PublishedReports["speakers"][string];

/** Builds the annotation's value for the leader's Pod `by`. If not all speakers fit, the unreachable ones are listed first. */
export function publishedReports(state: ClusterState, by: string): string {
  const silent = new Set(silentSpeakers(state).map(({ node }) => node));
  const macs = sharedMacs(state);
  const proofs = chosenProofs(state);
  const all = state.speakers.all().flatMap((speaker): [string, PublishedSpeaker][] => {
    const { pod, node, state: last } = speaker;
    if (!speaker.silent) {
      if (!last) return [];
      const members = last.members.flatMap((member) => publishedMember(state, last, member) ?? []);
      return [[pod.name, summaryOf(state, { ...last, members, proofs: proofs.byNode.get(node) }, macs)]];
    }
    // MetalLB's speakers never answer, but they write status objects. Until the first speaker of a migration is replaced,
    // no speaker reports them as alive, so only their image identifies them.
    const hasMetallbImage = metallbSpeakerImage.test(pod.container?.image ?? "");
    const isMetallb = !last && (hasMetallbImage || clusterOf(state).living.has(node));
    return silent.has(node) && !isMetallb ? [[pod.name, { silent: speaker.silent }]] : [];
  });
  all.sort(([a, one], [b, other]) => Number(!one.silent) - Number(!other.silent) || (a < b ? -1 : 1));
  const young = state.endpointHistory.young().slice(-servicesMax);
  const overdue = [...state.byStatus.unannounced, ...state.byStatus.partial]
    .filter(({ key, isOverdue }) => isOverdue && isWaitingInVain(state, key))
    .map(({ key }) => key);
  const { refusal, keptEdits } = state.latest("helmValues") ?? {};
  const own = {
    ...aboutLeader(state, by),
    otherWriters: listed([...state.otherWriters]),
    apiAddress: listed(state.latest("apiAddress")?.findings),
    helmValues: refusal || keptEdits?.length ? { refusal, keptEdits: listed(keptEdits) } : undefined,
    notificationFailure: state.latest("notifications")?.failure,
    overdue: listed(overdue),
    starting: listed([...startingServices(state)]),
    podLosses: listed([...servicesThatLostPods(state)]),
    knownFailures: listed(state.knownFailures.list()),
    livingNodes: listed(state.latest("livingKubelets")?.nodes),
    staleRoutes: listed(
      staleRoutes(state).filter(
        ({ node, isHeld }) => isHeld || silent.has(node) || isDead(state.nodeVerdicts.get(node)),
      ),
    ),
    refusing: listed(refusingSpeakers(state)),
    fullController: state.latest("fullController")?.name,
    isMarking: state.latest("settingNotReady") && true,
    heldBack: listed(state.latest("settingNotReady")?.heldBack),
    hasMoreProofs: proofs.isCut || undefined,
    youngEndpoints: listed(young),
  };
  for (let count = all.length; ; count = Math.floor(count * 0.75)) {
    const speakers = Object.fromEntries(all.slice(0, count));
    const text = encoded({ ...own, speakers });
    if (text.length <= bytesMax || count === 0) return text;
  }
}

/** The annotation's value while the speakers' reports cannot be published. A reader then relies on their status objects. */
export function publishedFailures(state: ClusterState, by: string): string {
  return encoded({ ...aboutLeader(state, by), speakers: {} });
}

function aboutLeader(state: ClusterState, by: string): Omit<PublishedReports, "speakers"> {
  return {
    by,
    denials: [...state.contact.denials],
    stoppedFeatures: listed(state.latest("ownFailures")?.stoppedFeatures),
    skippedServices: listed([...state.skipped.rows.values()].slice(0, recordsMax)),
  };
}

/**
 * Keeps a speaker's view of another node only if a reader needs it to reach the same verdict, or to know that this speaker avoids
 * the dead node's Pods.
 */
function publishedMember(
  { nodeVerdicts }: ClusterState,
  report: SpeakerState,
  member: SpeakerMember,
): SpeakerMember | undefined {
  const verdict = nodeVerdicts.get(member.node);
  const isCutOff = verdict?.state === "isolated" || nodeVerdicts.get(report.node)?.state === "isolated";
  const isNodeDead = isDead(verdict) ? member.isNodeDead : undefined;
  const isNeeded =
    verdict?.quorum.slice(0, verdict.state === "failed" ? 2 : 1).includes(report.node) ||
    (verdict?.state === "unreported" && member.state === "alive") ||
    (isCutOff && member.state === "dead") ||
    (isNodeDead && avoidsDeadNodes(report));
  if (!isNeeded && !member.hasOtherKey) return undefined;
  return { ...member, isNodeDead, lastHeardAt: undefined, roundTripMs: undefined };
}

function listed<Item>(all: readonly Item[] = []): Item[] | undefined {
  return all.length > 0 ? all.slice(0, servicesMax) : undefined;
}

/**
 * The check results to publish, by node. Over BGP all nodes check an address, and one result is enough, unless a router drops the
 * traffic or a user has asked. If there are too many, those that users asked for come first, and then those that name a fault.
 */
function chosenProofs(state: ClusterState): { byNode: Map<string, AddressProof[]>; isCut: boolean } {
  const { announcers } = state.speakers;
  const nodes = announcers
    .states()
    .flatMap(({ node, proofs }) => (proofs ? node : []))
    .sort();
  const byNode = new Map(nodes.map((node): [string, AddressProof[]] => [node, []]));
  const asked = askedServices(state);
  const services = new Set([
    ...[...asked].sort((a, b) => b[1] - a[1]).map(([service]) => service),
    ...nodes.flatMap((node) => droppedBy(state, node).map(({ service }) => service)),
    ...[...state.ownServices.keys()].sort().slice(0, 2 * proofsMax),
  ]);
  let count = 0;
  for (const service of services)
    for (const address of state.groups.addressesOf(service)) {
      const proving = proofOfAddress(state, service, address)?.node;
      let others = 0;
      for (const node of nodes) {
        const rows = announcers.rowsOf(node);
        const proof = rows?.proofsOf(service)?.find((each) => each.address === address);
        const isTelling = proof && (!proving || asked.has(service) || rows?.dropped.has(proof));
        if (!proof || !(node === proving || (isTelling && others++ < recordsMax))) continue;
        if (count++ === proofsMax) return { byNode, isCut: true };
        byNode.get(node)?.push({ ...proof, at: undefined, after: undefined });
      }
    }
  return { byNode, isCut: services.size < state.ownServices.size };
}

const startingServices = byService((state, record) =>
  phaseOf(state, record) === "starting" ? record.startsAt : undefined,
);

const servicesThatLostPods = byService((state, record) =>
  phaseOf(state, record) ? undefined : record.podLoss,
);

/** The Services with `metallb.io/probe`, and when that was last served. */
const askedServices = byService((state, { key }) =>
  serviceAnnotations.probe.text(state.allocations.view(key) ?? {})
    ? Math.max(0, ...reportedProofs(state, key).map(({ probe }) => probe?.at ?? 0))
    : undefined,
);

/** Encodes the value as JSON. If that is too long, as with a few hundred speakers, it is gzipped and encoded in base64. */
function encoded(published: PublishedReports): string {
  const json = JSON.stringify(published);
  return Buffer.byteLength(json) <= bytesMax ? json : gzipSync(json).toString("base64");
}

function summaryOf(
  state: ClusterState,
  report: SpeakerState,
  macs: ReadonlyMap<string, unknown>,
): PublishedSpeaker {
  const { node, build, startedAt, recordOnly, flags, gateways, issues, denials, cachedSince, facts, ring } =
    report;
  const parsed = clusterOf(state).electorate.node(node)?.facts;
  const summary: Partial<SpeakerState> = {
    ...{ build, startedAt, recordOnly, flags, gateways, issues, denials, cachedSince },
    members: report.members,
    interfaces: conflictingInterfaces(state, report, macs),
    isMemoryFull: report.isMemoryFull,
    changedFiles: report.changedFiles,
    secretFault: report.secretFault,
    safeMode: report.safeMode,
    stoppedFeatures: report.stoppedFeatures,
    slowFeatures: report.slowFeatures,
    skippedServices: report.skippedServices?.slice(0, recordsMax),
    oversizedServices: report.oversizedServices?.slice(0, recordsMax),
    servicesBeyondBucketLimit: report.servicesBeyondBucketLimit?.slice(0, recordsMax),
    netAdmin: report.netAdmin,
    rollout: report.rollout?.awaitedPeers.length ? report.rollout : undefined,
    takeover: report.takeover,
    // Only the busiest address is shown, and the rates of the others would cause needless writes.
    overloads: report.overloads?.map((each) => ({ ...each, addresses: each.addresses?.slice(0, 1) })),
    overloadedNodes: report.overloadedNodes,
    returnPath: report.returnPath,
    egress: settledEgress(state, report)?.slice(0, servicesMax),
    delivery: report.delivery,
    proofs: report.proofs,
    accepted: report.accepted?.map(({ peer, problem }) => ({ peer, problem, installed: 0, routes: [] })),
    // Failures are forgotten one by one, and only matter while the node is damped.
    facts: facts && { ...facts, flaps: parsed && dampedUntilMs(parsed) !== undefined ? facts.flaps : 0 },
    conflicts: report.conflicts
      ?.filter(({ mac }) => !isOfSilentNode(state, mac))
      .toSorted((a, b) => Number(a.isProxy ?? false) - Number(b.isProxy ?? false))
      .slice(0, recordsMax)
      .map((conflict) => ({ ...conflict, lastAt: conflict.since })),
    addresses: report.addresses?.filter(isBlocked).slice(0, recordsMax),
    ring: ring?.isBlocked
      ? { ...ring, watchers: [], targets: [], verdicts: [], awareness: 0, accusations: 0, vetoes: 0 }
      : undefined,
  };
  const down = report.sessions.flatMap((session) => {
    const fields = troubleOf(state, report, session);
    return fields ? [[session.peer, fields] as const] : [];
  });
  return { state: summary, down: down.length > 0 ? Object.fromEntries(down) : undefined };
}

/** The fields that say what is wrong with a session. The result is undefined if nothing is. */
function troubleOf(
  state: ClusterState,
  report: SpeakerState,
  session: SpeakerState["sessions"][number],
): Record<string, unknown> | undefined {
  const { downSince, lastError, lacksGracefulRestart } = session;
  if (session.state === "Established") {
    const lacks = { lacksGracefulRestart, lacksBfd: lacksBfd(state, session, report.bfd) || undefined };
    return Object.values(lacks).includes(true) ? lacks : undefined;
  }
  return {
    downSince,
    lastError: lastError && { ...lastError, at: downSince ?? 0 },
    hasWorked: hasWorked(state, report.node, session) || undefined,
  };
}

/**
 * The interfaces that have an address of a pool or a Service, a MAC that several nodes have, or one that a conflict names.
 * While a pool has an address that a subnet keeps for itself, all IP addresses are listed, because they show the nodes' subnets.
 */
function conflictingInterfaces(
  state: ClusterState,
  { interfaces = [] }: SpeakerState,
  macs: ReadonlyMap<string, unknown>,
): SpeakerState["interfaces"] {
  const inConflicts = new Set(state.speakers.announcers.conflicts().map(({ mac }) => mac));
  const hasEdges = state.subnetEdges.some((address) => state.allocations.allocator.poolOf(address));
  const isShown = (text: string): boolean =>
    hasEdges ||
    addressesOnNodes(state).has(text) ||
    parseAddresses([text]).some((address) => state.allocations.allocator.reservations.isOccupied(address));
  const found = interfaces
    .map((each) => ({
      ...each,
      addresses: each.addresses.filter(isShown),
    }))
    .filter(
      ({ addresses, answered, mac }) =>
        addresses.length > 0 || answered || macs.has(mac) || inConflicts.has(mac),
    );
  return found.length > 0 ? found : undefined;
}

/** Reasons that the reader finds by itself, or that end within a moment. */
const derivedCodes: ReadonlySet<string> = new Set([
  "state.no-peer",
  "bgp.queued",
  "bgp.session-down",
  "bgp.session-failing",
]);

function isBlocked({ state, why, missingPeers }: AddressRecord): boolean {
  if (missingPeers?.length) return missingPeers.some((missing) => !derivedCodes.has(missing.why.code));
  return (state === "blocked" || why.code === "state.node-answers") && !derivedCodes.has(why.code);
}

/** Parses the annotation. The result is undefined if it is missing or unreadable. */
export function parsePublishedReports(text = ""): PublishedReports | undefined {
  try {
    const json = text.startsWith("{")
      ? text
      : gunzipSync(Buffer.from(text, "base64"), { maxOutputLength: unpackedBytesMax }).toString();
    return v.parse(publishedSchema, JSON.parse(json));
  } catch {
    return undefined;
  }
}

/**
 * Combines a speaker's status objects with what the leader has published about it. The result is undefined if that is unreadable.
 */
export function publishedEvent(
  written: SpeakerState,
  { silent, state, down }: PublishedSpeaker,
): ClusterEvent | undefined {
  const { pod } = written;
  if (silent) return { type: "speakerSilent", pod, problem: silent.problem, since: silent.at };
  const sessions = written.sessions.map((session) => ({ ...session, ...down?.[session.peer] }));
  try {
    return { type: "speakerState", pod, state: parseSpeakerState({ ...written, ...state, sessions }) };
  } catch {
    return undefined;
  }
}
