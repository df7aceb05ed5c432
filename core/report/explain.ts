import { type ClusterState, selectsPool } from "#core/cluster/mod.ts";
import { concernsService, matchesAnySelector } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Decision, TraceStep } from "#core/ipam/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { addressesOnNodes } from "./addresses_on_nodes.ts";
import { answeringFor, missingOf, routingNodes, whyNoRoute, whyNotYet } from "./announcements.ts";
import { lossOf, nodesWithAllPods, whyLost } from "./dead_pods.ts";
import { failingNodes, lossyServices, servicesFailingAlone, unansweredServices } from "./delivery.ts";
import { directReplySteps } from "./direct_replies.ts";
import {
  announcedService,
  electionOf,
  expectedAnswer,
  isAdvertised,
  offeredRoutes,
  whyConflict,
  whyPreferenceUnmet,
  whyProbing,
} from "./expected.ts";
import { lintFindings } from "./findings.ts";
import { deadBackends, isIngressService } from "./ingress_backends.ts";
import { clusterOf } from "./nodes.ts";
import { unservedPorts } from "./problems/of_ports.ts";
import { stuckDeletions } from "./problems/of_services.ts";
import { obstacleOf } from "./problems/reach.ts";
import { returnSteps } from "./return_paths.ts";
import { routingSteps } from "./routing.ts";
import { sharesOf, whyNotPassing } from "./shares.ts";
import { namedNodes } from "./speakers.ts";

/**
 * Every decision about a Service in order: the allocator's, the advertisements that select it, what each node can do,
 * and the announcer. Each step has its reason.
 */
export function explain(state: ClusterState, service: string): TraceStep[] {
  const decision = state.allocations.announced(service);
  if (!decision) return [];
  const stages = [
    advertisementSteps,
    routingSteps,
    layer2Steps,
    bgpSteps,
    shareSteps,
    directReplySteps,
    returnSteps,
    missingSteps,
    deadPodSteps,
    backendSteps,
    portSteps,
    deletionSteps,
    deliverySteps,
    routerSteps,
    conflictSteps,
    findingSteps,
  ];
  return [...decision.trace, ...stages.flatMap((steps) => steps(state, decision))];
}

function step(
  stage: TraceStep["stage"],
  subject: string,
  verdict: TraceStep["verdict"],
  why: Reason,
): TraceStep {
  return { stage, subject, verdict, why };
}

function shareSteps(state: ClusterState, { service }: Decision): TraceStep[] {
  const why = whyNotPassing(state, service);
  return [
    ...sharesOf(state, service).map((share) =>
      step("node", share.node, "noted", reason("connections.share", share)),
    ),
    ...(why ? [step("service", service, "noted", why)] : []),
  ];
}

const findingStages: Readonly<Record<string, TraceStep["stage"]>> = {
  Service: "service",
  IPAddressPool: "pool",
};

/** The findings that concern the Service, except those that another step says already. */
function findingSteps(state: ClusterState, { service, pool, addresses, trace }: Decision): TraceStep[] {
  const asked = trace.filter(({ stage }) => stage === "pool").map(({ subject }) => subject);
  const subject = { service, addresses, pools: pool === undefined ? asked : [pool] };
  return lintFindings(state)
    .filter((finding) => concernsService(finding, subject, state.config))
    .filter(({ why }) => why.code !== "lint.pool-unadvertised")
    .filter(({ why }) => !trace.some((other) => isEqual(other.why, why)))
    .map(({ kind, name, why }) => step(findingStages[kind] ?? "advertisement", name, "noted", why));
}

/** Missing announcements that speakers report. Conflicts, and nodes that send no route at all, have their own steps. */
function missingSteps(state: ClusterState, { service }: Decision): TraceStep[] {
  return missingOf(state, service)
    .filter(({ why }) => !why.code.startsWith("conflict."))
    .filter(({ node, protocol }) => protocol === "layer2" || routingNodes(state, service).includes(node))
    .map(({ node, why }) => step("announcer", node, "blocked", why));
}

function deadPodSteps(state: ClusterState, { service }: Decision): TraceStep[] {
  const dead = nodesWithAllPods(state, service);
  if (dead)
    return [
      step("service", service, "blocked", reason("pods.all-on-dead-node", { nodes: namedNodes(dead) })),
    ];
  const loss = lossOf(state, service);
  if (!loss) return [];
  const why =
    loss.percent > 0 ? whyLost([loss]) : reason("pods.avoided", { nodes: namedNodes(loss.deadNodes) });
  return [step("service", service, "noted", why)];
}

function backendSteps(state: ClusterState, { service }: Decision): TraceStep[] {
  const why = isIngressService(state, service) ? deadBackends(state)?.why : undefined;
  return why ? [step("service", service, "noted", why)] : [];
}

function portSteps(state: ClusterState, { service }: Decision): TraceStep[] {
  const { code, why } = unservedPorts(state).get(service) ?? {};
  const verdict = code === "service.no-port-served" ? "blocked" : "noted";
  return why ? [step("service", service, verdict, why)] : [];
}

/** The steps that explain a stuck deletion of the Service itself, or of the one whose address it waits for. */
function deletionSteps(state: ClusterState, { service, trace }: Decision): TraceStep[] {
  const holders = trace.flatMap(({ why }) => why.params.holder ?? []).map(String);
  return [...new Set([service, ...holders])].flatMap((subject) => {
    const why = stuckDeletions(state).get(subject)?.why;
    return why ? step("service", subject, "noted", why) : [];
  });
}

/** What the delivery check has found, and a speaker that stands in for the announcer's. */
function deliverySteps(state: ClusterState, { service, addresses }: Decision): TraceStep[] {
  const standIns = addresses
    .slice(0, 1)
    .flatMap((address) => state.speakers.announcers.layer2Of(address))
    .flatMap(([node, { standsInFor: absent }]) =>
      absent === undefined ? [] : { node, why: reason("state.standing-in", { node, absent }) },
    );
  return [
    ...[...failingNodes(state), ...standIns].map(({ node, why }) => step("node", node, "noted", why)),
    ...[lossyServices, servicesFailingAlone, unansweredServices]
      .flatMap((found) => found(state))
      .filter((each) => each.service === service)
      .map(({ why }) => step("service", service, "noted", why)),
  ];
}

function routerSteps(state: ClusterState, { service }: Decision): TraceStep[] {
  const { subject, why } = obstacleOf(state, service) ?? {};
  return subject?.kind === "BGPPeer" && why ? [step("announcer", subject.name, "blocked", why)] : [];
}

/** Other hosts and nodes that have an address, and other programs that write the status. */
function conflictSteps(state: ClusterState, { service, addresses }: Decision): TraceStep[] {
  const { speakers, otherWriters } = state;
  const steps = addresses
    .flatMap((address) => speakers.announcers.conflictsOf(address))
    .map((conflict) => step("announcer", conflict.address, "blocked", whyConflict(conflict)));
  for (const subject of addresses) {
    const why = addressesOnNodes(state).get(subject);
    if (why) steps.push(step("announcer", subject, "blocked", why));
  }
  for (const each of state.latest("apiAddress")?.findings ?? [])
    if (each.service === service) steps.push(step("service", service, "noted", each.why));
  const why = otherWriters.get(service);
  return why ? [...steps, step("service", service, "blocked", why)] : steps;
}

const protocols = [
  ["l2Advertisements", "layer 2"],
  ["bgpAdvertisements", "BGP"],
] as const;

function advertisementSteps(state: ClusterState, decision: Decision): TraceStep[] {
  const service = announcedService(state, decision.service);
  if (!service) return [];
  const { pool, view } = service;
  const steps = protocols.flatMap(([kind, protocol]) =>
    state.config[kind].map((advertisement): TraceStep => {
      const subject = advertisement.name;
      const skipped = (why: Reason): TraceStep => step("advertisement", subject, "skipped", why);
      if (!selectsPool(advertisement, pool))
        return skipped(reason("announce.other-pool", { protocol, pool }));
      if (!matchesAnySelector(advertisement.serviceSelectors, view.labels))
        return skipped(reason("announce.service-not-selected", { protocol }));
      const patterns = "interfaces" in advertisement && advertisement.interfacePatterns;
      const why = patterns
        ? reason("announce.selected-interfaces", {
            pool,
            interfaces: [...advertisement.interfaces, ...patterns].join(", "),
          })
        : reason("announce.selected", { protocol, pool });
      return step("advertisement", subject, "chosen", why);
    }),
  );
  if (steps.some(({ verdict }) => verdict === "chosen")) return steps;
  const why = reason("announce.no-advertisement", { protocol: "layer 2 or BGP", pool });
  return [...steps, step("advertisement", pool, "blocked", why)];
}

function layer2Steps(state: ClusterState, { service, addresses }: Decision): TraceStep[] {
  if (!isAdvertised(state, service, "l2Advertisements")) return [];
  const steps = electionSteps(state, service, addresses[0] ?? "");
  const parts = [...Map.groupBy(addresses, (address) => electionOf(state, address)?.addresses[0]).values()];
  const whyUnmet = whyPreferenceUnmet(state, service);
  const unmet = whyUnmet ? [step("announcer", service, "noted", whyUnmet)] : [];
  if (parts.length < 2) return [...steps, ...unmet];
  // Several announcers: a step for each, and one for each node that is no candidate.
  const announcers = parts.flatMap((part): TraceStep[] => {
    const [first = ""] = part;
    const [node] = answeringFor(state, first);
    if (node === undefined)
      return electionSteps(state, service, first).filter(({ stage }) => stage === "announcer");
    const why = reason("announce.won-own-address", { node, address: part.join(", ") });
    return [step("announcer", node, "chosen", why)];
  });
  return [
    ...announcers,
    ...steps.filter(({ stage, verdict }) => stage === "node" && verdict === "blocked"),
    ...unmet,
  ];
}

/** The election determines who should announce; the speakers report who does. */
function electionSteps(state: ClusterState, service: string, address: string): TraceStep[] {
  const { ranking = [], blocked } = electionOf(state, address) ?? {};
  const [announcer] = answeringFor(state, address);
  const steps = ranking.flatMap(({ node, rank, why }): TraceStep | [] => {
    if (node === announcer) {
      const announces = rank === 1 ? why : reason("announce.over-layer2", { node });
      return step("announcer", node, "chosen", announces);
    }
    if (rank !== 1) return step("node", node, rank === 0 ? "blocked" : "skipped", why);
    if (announcer !== undefined)
      return step("node", node, "skipped", reason("announce.other-node", { node, announcer }));
    // A conflict has its own step.
    const cause = whyProbing(state, address)
      ? reason("state.probing", { node })
      : expectedAnswer(state, address).why;
    // So has what the speaker itself says.
    if (!cause && missingOf(state, service).some((one) => one.node === node && one.protocol === "layer2"))
      return [];
    return step("announcer", node, "blocked", cause ?? whyNotYet(state, node, service, address));
  });
  return blocked ? [...steps, step("announcer", address, "blocked", blocked)] : steps;
}

function bgpSteps(state: ClusterState, { service: key }: Decision): TraceStep[] {
  const service = isAdvertised(state, key, "bgpAdvertisements") && announcedService(state, key);
  if (!service) return [];
  const senders = routingNodes(state, key);
  return clusterOf(state).nodes.map((facts): TraceStep => {
    const { name: node } = facts;
    const { blocked } = offeredRoutes(state, service, facts);
    if (blocked) return step("node", node, "blocked", blocked);
    return senders.includes(node)
      ? step("announcer", node, "chosen", reason("announce.over-bgp", { node }))
      : step("announcer", node, "blocked", whyNoRoute(state, node, key));
  });
}
