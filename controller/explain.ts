import { announceBgp } from "#core/bgp/routes/mod.ts";
import { type Config, type ConfigFinding, concernsService, matchesAnySelector } from "#core/config/mod.ts";
import type { Decision, TraceStep } from "#core/ipam/mod.ts";
import type { Layer2Election } from "#core/l2/election/mod.ts";
import { reason } from "#core/reason/mod.ts";
import type { World } from "./world.ts";

type Candidate = Layer2Election["ranking"][number];

/**
 * Every decision about a Service in order: the allocator's, the advertisements that select it, what each node can do,
 * and the announcer. Each step has its reason.
 */
export function explain(decision: Decision, world: World): TraceStep[] {
  return [
    ...decision.trace,
    ...advertisementSteps(decision, world),
    ...layer2Steps(decision, world),
    ...bgpSteps(decision, world),
    ...missingSteps(decision, world),
  ];
}

const findingStages: Readonly<Record<string, TraceStep["stage"]>> = {
  Service: "service",
  IPAddressPool: "pool",
};

/** The findings that concern the Service, except those that another step says already. */
export function findingSteps(
  { service, pool, addresses, trace }: Decision,
  findings: readonly ConfigFinding[],
  config: Config,
): TraceStep[] {
  const asked = trace.filter(({ stage }) => stage === "pool").map(({ subject }) => subject);
  const subject = { service, addresses, pools: pool === undefined ? asked : [pool] };
  return findings
    .filter((finding) => concernsService(finding, subject, config))
    .filter(({ why }) => why.code !== "lint.pool-unadvertised")
    .filter(({ why }) => !trace.some((step) => Bun.deepEquals(step.why, why)))
    .map(({ kind, name, why }) => ({
      stage: findingStages[kind] ?? "advertisement",
      subject: name,
      verdict: "noted",
      why,
    }));
}

/** Missing announcements that speakers report, without nodes that send no route at all: those already have a step. */
function missingSteps(decision: Decision, world: World): TraceStep[] {
  return world
    .missingOf(decision.service)
    .filter(({ node, protocol }) => protocol === "layer2" || world.routeFrom(node, decision.service).isSent)
    .map(({ node, why }) => ({ stage: "announcer", subject: node, verdict: "blocked", why }));
}

const protocols = [
  ["l2Advertisements", "layer 2"],
  ["bgpAdvertisements", "BGP"],
] as const;

function advertisementSteps(decision: Decision, world: World): TraceStep[] {
  const service = world.announced(decision.service);
  if (!service) return [];
  const { pool, view } = service;
  const steps = protocols.flatMap(([kind, protocol]) =>
    world.config[kind].map((advertisement): TraceStep => {
      const isOfPool = advertisement.pools.has(pool);
      const isOfService = matchesAnySelector(advertisement.serviceSelectors, view.labels);
      const subject = advertisement.name;
      const stage = "advertisement";
      if (!isOfPool)
        return { stage, subject, verdict: "skipped", why: reason("announce.other-pool", { protocol, pool }) };
      if (!isOfService) {
        return {
          stage,
          subject,
          verdict: "skipped",
          why: reason("announce.service-not-selected", { protocol }),
        };
      }
      const patterns = "interfaces" in advertisement && advertisement.interfacePatterns;
      const why = patterns
        ? reason("announce.selected-interfaces", {
            pool,
            interfaces: [...advertisement.interfaces, ...patterns].join(", "),
          })
        : reason("announce.selected", { protocol, pool });
      return { stage, subject, verdict: "chosen", why };
    }),
  );
  if (steps.some((step) => step.verdict === "chosen")) return steps;
  const why = reason("announce.no-advertisement", { protocol: "layer 2 or BGP", pool });
  return [...steps, { stage: "advertisement", subject: pool, verdict: "blocked", why }];
}

function layer2Steps(decision: Decision, world: World): TraceStep[] {
  if (!world.config.l2Advertisements.some(({ pools }) => pools.has(decision.pool ?? ""))) return [];
  const parts = [...Map.groupBy(decision.addresses, (address) => world.election(address)).values()];
  if (parts.length < 2) return electionSteps(decision.addresses[0] ?? "", world);
  // Several announcers: a step for each, and one for each node that is no candidate.
  const announcers = parts.flatMap((addresses): TraceStep[] => {
    const [first = ""] = addresses;
    const node = world.announcerOf(first);
    if (node === undefined) return electionSteps(first, world).filter(({ stage }) => stage === "announcer");
    const why = reason("announce.won-own-address", { node, address: addresses.join(", ") });
    return [{ stage: "announcer", subject: node, verdict: "chosen", why }];
  });
  const steps = electionSteps(decision.addresses[0] ?? "", world);
  return [...announcers, ...steps.filter(({ stage, verdict }) => stage === "node" && verdict === "blocked")];
}

function electionSteps(address: string, world: World): TraceStep[] {
  const election = world.election(address);
  if (!election) return [];
  const announcer = world.announcerOf(address);
  const steps = election.ranking.map((candidate) => layer2Step(candidate, announcer));
  if (election.winner !== undefined || !election.blocked) return steps;
  return [...steps, { stage: "announcer", subject: address, verdict: "blocked", why: election.blocked }];
}

/** The election determines who should announce; the speakers report who does. */
function layer2Step({ node, rank, why }: Candidate, announcer: string | undefined): TraceStep {
  if (node === announcer) {
    const announces = rank === 1 ? why : reason("announce.over-layer2", { node });
    return { stage: "announcer", subject: node, verdict: "chosen", why: announces };
  }
  if (rank === 0) return { stage: "node", subject: node, verdict: "blocked", why };
  if (rank > 1) return { stage: "node", subject: node, verdict: "skipped", why };
  return announcer === undefined
    ? { stage: "announcer", subject: node, verdict: "blocked", why: reason("announce.not-yet", { node }) }
    : {
        stage: "node",
        subject: node,
        verdict: "skipped",
        why: reason("announce.other-node", { node, announcer }),
      };
}

function bgpSteps(decision: Decision, world: World): TraceStep[] {
  const service = world.announced(decision.service);
  const { bgpAdvertisements } = world.config;
  if (!service || !bgpAdvertisements.some(({ pools }) => pools.has(service.pool))) return [];
  const cluster = world.cluster();
  return cluster.nodes.map((node): TraceStep => {
    const { nodes, ignoreExcludeLabel } = cluster;
    const { blocked } = announceBgp(service, bgpAdvertisements, node, ignoreExcludeLabel, nodes);
    const why =
      blocked ?? (node.hasSpeaker ? undefined : reason("announce.speaker-absent", { node: node.name }));
    if (why) return { stage: "node", subject: node.name, verdict: "blocked", why };
    const route = world.routeFrom(node.name, decision.service);
    const announces = reason(route.isSent ? "announce.over-bgp" : "announce.not-yet", { node: node.name });
    return {
      stage: "announcer",
      subject: node.name,
      verdict: route.isSent ? "chosen" : "blocked",
      why: route.why ?? announces,
    };
  });
}
