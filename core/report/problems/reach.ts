/*
 * Whether clients reach a Service, as far as we know: it is announced, and no problem with the effect "unreachable"
 * concerns it. Every surface asks here, for the real state and for a predicted one.
 */

import {
  byService,
  type ClusterState,
  compareNames,
  computed,
  computedTable,
  faultyNetworkOf,
  hasEgressPods,
  type OfState,
  unroutedAddress,
} from "#core/cluster/mod.ts";
import { type ConfigFinding, concernsService } from "#core/config/mod.ts";
import type { Family } from "#core/net/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { isProblemCode, problemTable, rowOf } from "#core/problem/mod.ts";
import type { Rows } from "#core/table/mod.ts";
import { familyOf } from "#core/traffic/mod.ts";
import {
  answeringFor,
  answeringNodes,
  mayHaveUnreadAnnouncer,
  routingNodes,
  whyUnrouted,
} from "../announcements.ts";
import { absentHosts, nodesWithAllPods } from "../dead_pods.ts";
import { unansweredServices } from "../delivery.ts";
import { announcedService, expectedRoutes, isAdvertised, whyContested } from "../expected.ts";
import { lintFindings, silencedFindings } from "../findings.ts";
import { clusterOf } from "../nodes.ts";
import { isSilenced } from "../objects.ts";
import { droppedBy, proofsOf } from "../proofs.ts";
import { downNodes, namedNodes } from "../speakers.ts";
import { edgeProblems } from "../subnet_edges.ts";
import { type Detected, grouped, inOrder, problemOf } from "./detected.ts";
import { ofFinding } from "./of_configuration.ts";
import { announcerCutOff } from "./of_networks.ts";
import { unservedPorts } from "./of_ports.ts";

/** Whether the Service has an address, is announced by us or by another program, and has no known problem that blocks clients. */
export function isReachable(state: ClusterState, service: string): boolean {
  const status = state.services.get(service)?.status;
  if (!status || status === "pending") return false;
  const isAnnounced = state.basis ? announcingNodes(state, service).length > 0 : status !== "unannounced";
  if (!isAnnounced)
    return isAnnouncedElsewhere(state, service) || (!state.basis && presumedServices(state).has(service));
  return state.basis ? !obstacleOf(state, service) : !unreachableServices(state).has(service);
}

/** The Services that a running speaker may announce, although the controller cannot read it. */
export const presumedServices: OfState<Rows<true>> = byService(
  (state, { key, status }) =>
    (status === "unannounced" && mayHaveUnreadAnnouncer(state, key) && !withoutLivingPod(state).has(key)) ||
    undefined,
);

/** An admin has silenced the reason why we do not announce it. */
export function isAnnouncedElsewhere(state: ClusterState, service: string): boolean {
  return findingsOn(state, silencedByPool(state), service).length > 0;
}

/** The problem that keeps requests from the Service although it is announced. */
export function obstacleOf(state: ClusterState, service: string): Detected | undefined {
  const cutOff = announcerCutOff(state, service);
  if (cutOff) return cutOff;
  const finding = findingsOn(state, blockingByPool(state), service).find(
    ({ nodes }) => !nodes || announcingNodes(state, service).every((node) => nodes.includes(node)),
  );
  if (finding) return ofFinding(finding);
  if (withoutLivingPod(state).has(service)) return allOnDeadNodes(state);
  return (
    withoutPort(state, service) ??
    usedByOtherHost(state, service) ??
    onSubnetEdge(state, service) ??
    outsideSubnet(state, service) ??
    unanswered(state).get(service) ??
    discardingRouter(state, service) ??
    announcedInVain(state, service)
  );
}

/** Announced Services that clients do not reach. */
export const unreachableServices: OfState<Rows<Detected>> = byService((state, { key, status }) =>
  status === "announced" || status === "partial" ? obstacleOf(state, key) : undefined,
);

/** The problems with the effect "unreachable" that are no configuration warnings, and single ports that are not served. */
export function unreachableProblems(state: ClusterState): Detected[] {
  const obstacles = inOrder(unreachableServices(state));
  return [
    ...obstacles.filter(({ code }) => code === "pods.all-on-dead-node").slice(0, 1),
    ...obstacles.filter(({ code }) => code === "service.outside-subnet"),
    ...inOrder(edgeProblems(state)),
    ...inOrder(unservedPorts(state)),
    ...inOrder(unanswered(state)),
    ...discardingRouters(state).map(({ problem }) => problem),
  ];
}

export function announcingNodes(state: ClusterState, service: string): string[] {
  return [...answeringNodes(state, service), ...routingNodes(state, service)];
}

type ByPool = ReadonlyMap<string, readonly ConfigFinding[]>;

function byPool(findings: readonly ConfigFinding[], effect: "unannounced" | "unreachable"): ByPool {
  return Map.groupBy(
    findings.filter(({ why }) => rowOf(why)?.effect === effect),
    ({ name }) => name,
  );
}

const blockingByPool = computed((state) => byPool(lintFindings(state), "unreachable"));
const silencedByPool = computed((state) => byPool(silencedFindings(state), "unannounced"));

function findingsOn(state: ClusterState, findings: ByPool, service: string): ConfigFinding[] {
  const pool = findings.size > 0 ? state.allocations.announced(service)?.pool : undefined;
  if (pool === undefined) return [];
  const subject = { service, pools: [pool], addresses: state.groups.addressesOf(service) };
  return (findings.get(pool) ?? []).filter((finding) => concernsService(finding, subject, state.config));
}

const withoutLivingPod = byService((state, { key, status }) =>
  status === "pending" ? undefined : nodesWithAllPods(state, key),
);

/** All those Services have the same problem. */
const allOnDeadNodes = computed((state) => {
  const dead = [...new Set([...withoutLivingPod(state).values()].flat())].sort(compareNames);
  return problemOf(
    "pods.all-on-dead-node",
    { kind: "Node", name: dead[0] ?? "" },
    { nodes: namedNodes(dead) },
  );
});

function withoutPort(state: ClusterState, service: string): Detected | undefined {
  const problem = unservedPorts(state).get(service);
  return problem && problemTable[problem.code].effect === "unreachable" ? problem : undefined;
}

/** A router that has a route for the address does not ask for it, so its clients still reach the Service. */
function usedByOtherHost(state: ClusterState, service: string): Detected | undefined {
  for (const name of state.groups.addressesOf(service)) {
    const why = whyContested(state, name);
    if (why && routingNodes(state, service).length === 0)
      return { code: "conflict.owned", subject: { kind: "Address", name }, why };
  }
  return undefined;
}

function onSubnetEdge(state: ClusterState, service: string): Detected | undefined {
  const problem = edgeProblems(state).get(service);
  return problem?.code === "lint.subnet-edge" ? problem : undefined;
}

const unanswered = computedTable((state) => {
  const unexplained = unansweredServices(state).filter(({ service }) => !withoutPort(state, service));
  const all = unexplained.map(({ service: name, why, nodes = [] }) => {
    const code = isProblemCode(why.code) ? why.code : "delivery.unanswered";
    const subject = { kind: "Service", name } as const;
    const causes = nodes.map((node) => ({ kind: "Node", name: node }) as const);
    return [name, { ...problemOf(code, subject, why.params), causes }] as const;
  });
  return new Map(all);
});

/** A router that does not forward some addresses of a pool in one family. */
interface DiscardingRouter {
  readonly problem: Detected;
  readonly pool: string | undefined;
  readonly family: Family;
  /** The Services that the router discards, or undefined if it forwards none of the pool. */
  readonly services: ReadonlySet<string> | undefined;
}

const discardingRouters = computed((state): DiscardingRouter[] => {
  const reported = state.speakers.announcers
    .states()
    .flatMap(({ node, delivery }) =>
      [
        ...(delivery?.notForwarded ?? []).map((each) => ({ ...each, isOfPool: true })),
        ...droppedBy(state, node).map((each) => ({ ...each, isOfPool: false })),
      ].map((each) => ({ ...each, node, pool: state.allocations.announced(each.service)?.pool })),
    );
  return grouped(reported, ({ peer, pool, address }) => `${peer} ${pool} ${familyOf(address)}`).flatMap(
    (all) => {
      const [{ peer, address, pool }] = all;
      const services = all.some(({ isOfPool }) => isOfPool)
        ? undefined
        : new Set(all.map(({ service }) => service));
      const nodes = namedNodes([...new Set(all.map(({ node }) => node))]);
      const problem = {
        ...problemOf("bgp.not-forwarded", { kind: "BGPPeer", name: peer }, { peer, address, nodes }),
        // Without BFD the router sends to a dead node until the hold time ends.
        causes: Array.from(downNodes(state), (name) => ({ kind: "Node", name }) as const),
      };
      return isSilenced(state, problem) ? [] : { problem, pool, family: familyOf(address), services };
    },
  );
});

/** Only if the Service has no other way: no announcer at layer 2, and no router that forwards. */
function discardingRouter(state: ClusterState, service: string): Detected | undefined {
  const all = discardingRouters(state);
  if (all.length === 0 || answeringNodes(state, service).length > 0 || proofsOf(state, service))
    return undefined;
  const pool = state.allocations.announced(service)?.pool;
  const found = expectedRoutes(state, service).map(({ peer, route }) =>
    all.find(
      (router) =>
        router.problem.subject.name === peer &&
        router.pool === pool &&
        (router.services?.has(service) ?? true) &&
        router.family === route.prefix.address.family,
    ),
  );
  return found.includes(undefined) ? undefined : found[0]?.problem;
}

/**
 * Finds a Service whose address is answered, but only for a Service that shares it, for Pods that use egress, for Pods of a dead node
 * that the speaker still takes to be ready, or on a link where no host asks for it.
 */
function announcedInVain(state: ClusterState, service: string): Detected | undefined {
  const { groups, services } = state;
  const subject = { kind: "Service", name: service } as const;
  const hasEndpoints = (key: string): boolean => (services.get(key)?.endpointsReady ?? 0) > 0;
  const needsAddress = (key: string): boolean => {
    const announced = announcedService(state, key);
    return hasEndpoints(key) || (announced !== undefined && hasEgressPods(announced));
  };
  const record = services.get(service);
  const hasLostPods = (): boolean => record !== undefined && absentHosts(state, record) !== undefined;
  if (!hasEndpoints(service) && (hasLostPods() || groups.groupOf(service)?.services.some(needsAddress)))
    return problemOf("announce.no-endpoints", subject);
  if (routingNodes(state, service).length > 0 || !isAdvertised(state, service, "bgpAdvertisements"))
    return undefined;
  const isOnLink = groups
    .addressesOf(service)
    .some((address) => answeringFor(state, address).some((node) => hasSubnet(state, node, address)));
  const pool = { kind: "IPAddressPool", name: state.allocations.announced(service)?.pool ?? "" } as const;
  if (isOnLink || isSilenced(state, { code: "lint.outside-subnets", subject: pool })) return undefined;
  return { code: "service.unannounced", subject, why: whyUnrouted(state, service) };
}

const hasNetworkFaults = computed((state) =>
  clusterOf(state).nodes.some(({ faultyNetworks }) => faultyNetworks),
);

/** The election only prefers the nodes in an address's subnet. The last candidate announces although clients do not find it. */
function outsideSubnet(state: ClusterState, service: string): Detected | undefined {
  const pool = state.allocations.announced(service)?.pool ?? "";
  const isRequired = state.config.l2Advertisements.some(
    ({ policy, pools }) => policy?.requiresConnectedRoute && pools.has(pool),
  );
  if (!(isRequired || hasNetworkFaults(state)) || routingNodes(state, service).length > 0) return undefined;
  for (const address of state.groups.addressesOf(service)) {
    const [node] = answeringFor(state, address);
    if (node === undefined || hasSubnet(state, node, address)) continue;
    if (!isRequired && !faultyNetworkOf(clusterOf(state).electorate.node(node), [address])) continue;
    const problem = problemOf(
      "service.outside-subnet",
      { kind: "Service", name: service },
      { node, address },
    );
    const isOnOthers = clusterOf(state).nodes.some(({ name }) => hasSubnet(state, name, address));
    if (isOnOthers && !isSilenced(state, problem)) return problem;
  }
  return undefined;
}

/** Whether the node has the address's subnet. The result is also true if that is not known. */
function hasSubnet(state: ClusterState, node: string, text: string): boolean {
  const facts = clusterOf(state).electorate.node(node)?.facts;
  const address = parseAddress(text);
  return !facts || !address || unroutedAddress(facts, [], [address]) === undefined;
}
