/*
 * A prediction compares two reports: what is expected for the real state, and what is expected for a copy to which the
 * change was applied (`ClusterState.after`). Both sides are expectations, so that a fault which exists already does not
 * count as an effect of the change.
 */

import { sha256 } from "#core/bytes/mod.ts";
import {
  type ClusterEvent,
  type ClusterState,
  compareNames,
  drainAnnotation,
  isSafeMode,
} from "#core/cluster/mod.ts";
import { type ConfigFinding, serviceAnnotations } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { formatPrefix, matchesInterface } from "#core/net/mod.ts";
import { coversPodsOnNode, type NodePod } from "#core/pod_readiness/mod.ts";
import { type Reason, reason, withCause } from "#core/reason/mod.ts";
import { announcerList, whyUnannounced } from "./announcements.ts";
import { connectionsAfterMove, connectionsAmong, cutInSafeMode } from "./connections.ts";
import { drainedOverBgp, whyCordonKeepsTraffic } from "./cordons.ts";
import { lossOf, nodesWithAllPods } from "./dead_pods.ts";
import {
  type ExpectedAnswer,
  type ExpectedRoute,
  expectedAnswer,
  expectedRoutes,
  isAdvertised,
} from "./expected.ts";
import { expectedSessions } from "./expected_sessions.ts";
import { lintFindings } from "./findings.ts";
import type { Announcers } from "./map_services.ts";
import { predictedMap } from "./network_map.ts";
import { clusterOf } from "./nodes.ts";
import { isAnnouncedElsewhere, obstacleOf } from "./problems/reach.ts";
import { returnEffects } from "./return_paths.ts";
import { importEffects } from "./routing.ts";
import type { NetworkMap } from "./shapes/map.ts";
import type {
  AddressMove,
  ConnectionEffect,
  Effects,
  Layer2Move,
  NodeEvent,
  NodeOutcome,
  RouteEffect,
  ServiceNote,
  SessionEffect,
} from "./shapes/prediction.ts";
import type { Share } from "./shapes/services.ts";
import { sharesOf, whyNotPassing } from "./shares.ts";

/** How many Services and addresses are listed; the others are counted. */
const servicesShown = 50;
const movesShown = 500;

/** How a Service is reached. */
interface Placement {
  /** By address. */
  readonly layer2: ReadonlyMap<string, ExpectedAnswer>;
  readonly bgp: readonly string[];
  /** By `peer prefix`: its senders and attributes, as a text to compare. */
  readonly routes: ReadonlyMap<string, string>;
  readonly shares: Share[];
}

interface Compared {
  readonly service: string;
  readonly before: Placement;
  readonly after: Placement;
}

export class Prediction {
  readonly #compared: Compared[] = [];
  /** Services that are not compared yet. */
  readonly #left: string[];

  constructor(
    readonly before: ClusterState,
    readonly after: ClusterState,
  ) {
    const listed = [...before.services.values(), ...after.services.values()].filter(({ status }) => status);
    this.#left = [...new Set(listed.map(({ key }) => key))].sort(compareNames).reverse();
  }

  /** Compares the announcements of one more Service; false if all are done. Until then results are partial. */
  step(): boolean {
    const service = this.#left.pop();
    if (service === undefined) return false;
    this.#compared.push({
      service,
      before: placementOf(this.before, service),
      after: placementOf(this.after, service),
    });
    return true;
  }

  /** `limit` is the length of each list of Services. */
  effects(limit: number = servicesShown): Effects {
    const services = [...this.#compared.map(({ service }) => service), ...this.#left.toReversed()];
    const addresses = services.flatMap((service) => this.#addressEffect(service) ?? []);
    const moved = new Set(addresses.map(({ service }) => service));
    const refused = services.flatMap((service) => {
      const why = moved.has(service) ? undefined : this.#newRefusal(service);
      return why ? { service, why } : [];
    });
    const announcers = this.#compared.flatMap((one) =>
      moved.has(one.service) ? [] : this.#announcerEffect(one),
    );
    const sessions = sessionEffects(this.before, this.after);
    const unknown = [
      ...sessions.flatMap(({ after, why }) => (after === "unknown" && why ? why : [])),
      ...this.#compared.flatMap((one) => this.#unknownInterfaces(one)),
      ...this.#unknownAddresses(),
      ...importEffects(this.before, this.after),
    ];
    const connections = this.#compared.flatMap((one) => this.#connectionEffects(one));
    const distinct = [...new Map(connections.map((each) => [JSON.stringify(each), each])).values()];
    distinct.sort((a, b) => Number(a.areKept) - Number(b.areKept));
    const unreachable = this.#compared.flatMap((one) => this.#lostReach(one) ?? []);
    const staying = this.#staying();
    const totals = { unreachable: unreachable.length, staying: staying.length };
    return {
      unreachable: unreachable.slice(0, limit),
      staying: staying.slice(0, limit),
      totals: Math.max(totals.unreachable, totals.staying) > limit ? totals : undefined,
      addresses: addresses.slice(0, limit),
      announcers: announcers.slice(0, limit),
      shares: this.#shareEffects(limit),
      refused: refused.slice(0, limit),
      sessions,
      routes: routeEffects(this.#compared),
      replies: returnEffects(this.before.config, this.after.config)?.slice(0, limit),
      connections: distinct.length > 0 ? distinct.slice(0, limit) : undefined,
      unknown: [...new Map(unknown.map((why) => [JSON.stringify(why), why])).values()].slice(0, limit),
      more: [addresses, announcers, refused].reduce(
        (sum, { length }) => sum + Math.max(0, length - limit),
        0,
      ),
      isPartial: this.#left.length > 0 || undefined,
    };
  }

  /**
   * A digest of which Services and sessions suffer, for {@link isSameOutcome}. Which free address a Service gets is left
   * out, because that changes with every other Service.
   */
  outcome(): string {
    const { addresses, refused, sessions, unreachable, staying, announcers, isPartial } =
      this.effects(Infinity);
    const names = (all: readonly { service: string }[]): string[] => all.map(({ service }) => service);
    const losses = addresses.map(({ service, before, after }) => [service, before, after.length]);
    const complete = [
      losses,
      names(refused),
      sessions.map(({ peer, nodes, after }) => [peer, nodes.toSorted(), after]),
    ];
    const compared = [unreachable, staying, announcers].map(names);
    return (isPartial ? [complete] : [complete, compared]).map(digestOf).join(".");
  }

  /** The layer 2 addresses that another node would announce. An address is listed once for each of its Services. */
  layer2Moves(): Layer2Move[] {
    return this.#compared.flatMap(movesOf);
  }

  /** The map after the change. */
  map(): NetworkMap {
    const announcersOf = (state: ClusterState, placement: Placement): Announcers => ({
      layer2: layer2Nodes(placement),
      bgp: preferredNodes(state, placement),
    });
    const changed = new Map<string, Announcers>();
    for (const { service, before, after } of this.#compared) {
      const next = announcersOf(this.after, after);
      if (!isEqual(announcersOf(this.before, before), next)) changed.set(service, next);
    }
    return predictedMap(this.before, { state: this.after, changed });
  }

  /** Findings that the change would cause. */
  newFindings(): ConfigFinding[] {
    const keyOf = ({ kind, name, path, why }: ConfigFinding): string => `${kind}/${name} ${path} ${why.code}`;
    const known = new Set(lintFindings(this.before).map(keyOf));
    return lintFindings(this.after).filter((finding) => !known.has(keyOf(finding)));
  }

  /** If the change is the failure or drain of that node: where each of its addresses moves. */
  nodeOutcome(node: string, marked?: readonly NodePod[]): NodeOutcome {
    const moves = new Map<string, AddressMove>();
    const routed = this.#compared.filter(({ before }) => before.bgp.includes(node));
    const lost = routed.filter(({ after }) => announcersIn(after).length === 0).length;
    const stillRouted = routed.filter(({ after }) => preferredNodes(this.after, after).includes(node)).length;
    const staying = new Set<string>();
    for (const { service, before, after } of this.#compared)
      for (const [address, { node: to, why }] of after.layer2) {
        if (before.layer2.get(address)?.node !== node) continue;
        if (to === node) staying.add(address);
        else moves.getOrInsert(address, { address, to, why, services: [] }).services.push(service);
      }
    // Addresses without a new announcer come first.
    const all = [...moves.values()].sort((a, b) => Number(a.to !== undefined) - Number(b.to !== undefined));
    const losses = this.#compared
      .flatMap(({ service }) => {
        const loss =
          marked && coversPodsOnNode(this.before, service, node, marked)
            ? undefined
            : lossOf(this.after, service);
        return loss?.percent && loss.deadNodes.includes(node) ? { service, percent: loss.percent } : [];
      })
      .sort((a, b) => b.percent - a.percent);
    return {
      withoutPods: this.#compared.filter(({ service }) =>
        nodesWithAllPods(this.after, service)?.includes(node),
      ).length,
      markedPods: marked?.map(({ namespace, name }) => ({ namespace, name })),
      losing: losses.length,
      losses: losses.slice(0, servicesShown),
      map: this.map(),
      moves: all.slice(0, movesShown),
      total: all.length,
      takenBy: [...Map.groupBy(all, ({ to }) => to)].flatMap(([to, { length }]) =>
        to === undefined ? [] : { node: to, addresses: length },
      ),
      shares: this.#shareEffects(servicesShown),
      cordonLimit: whyCordonKeepsTraffic(this.before, node),
      staying: staying.size + stillRouted,
      bgp: { kept: routed.length - lost - stillRouted, lost },
      isPartial: this.#left.length > 0 || undefined,
    };
  }

  #shareEffects(limit: number): Effects["shares"] {
    const changed = this.#compared
      .map(({ service, before, after }) => ({ service, before: before.shares, after: after.shares }))
      .filter(({ before, after }) => !isEqual(before, after));
    return changed.length > 0 ? changed.slice(0, limit) : undefined;
  }

  #lostReach({ service, before, after }: Compared): ServiceNote | undefined {
    const isReached = (state: ClusterState, placement: Placement): boolean =>
      announcersIn(placement).length > 0
        ? !obstacleOf(state, service)
        : state.groups.addressesOf(service).length > 0 && isAnnouncedElsewhere(state, service);
    const status = this.after.services.get(service)?.status;
    // One that is deleted, or no longer a LoadBalancer, is meant to go.
    if (!status || isReached(this.after, after) || !isReached(this.before, before)) return undefined;
    const pending = whyWaiting(this.after, service);
    const obstacle = announcersIn(after).length > 0 ? obstacleOf(this.after, service) : undefined;
    return { service, why: pending ?? obstacle?.why ?? whyUnannounced(this.after, service) };
  }

  /** The Services of nodes that the change drains, and that they go on announcing. */
  #staying(): ServiceNote[] {
    const drained = clusterOf(this.after).nodes.filter(
      ({ name, isDraining }) => isDraining && !clusterOf(this.before).electorate.node(name)?.isDraining,
    );
    return drained.flatMap(({ name: node }) =>
      this.#compared.flatMap(({ service, after }) => {
        const nodes = [...layer2Nodes(after), ...preferredNodes(this.after, after)];
        const isLocal = this.after.allocations.view(service)?.externalTrafficPolicy === "Local";
        return nodes.includes(node)
          ? { service, why: reason(isLocal ? "predict.stays-local" : "predict.stays", { node }) }
          : [];
      }),
    );
  }

  #addressEffect(service: string): Effects["addresses"][number] | undefined {
    const [before, after] = [this.before.groups.addressesOf(service), this.after.groups.addressesOf(service)];
    if (isEqual(before, after)) return undefined;
    const loss = after.length < before.length ? this.#whyFewer(service) : undefined;
    const why = loss ?? this.#newRefusal(service) ?? this.#pastOfAddress(service);
    return { service, before: [...before], after: [...after], why };
  }

  /** Says who had the address that the Service gets, if anybody had. */
  #pastOfAddress(service: string): Reason | undefined {
    const { trace = [] } = this.after.allocations.decision(service) ?? {};
    return trace.find(({ why }) => why.code === "address.former" || why.code === "address.reused")?.why;
  }

  /** Why a Service gets no replacement for an address that it loses. The first objection says only why it loses it. */
  #whyFewer(service: string): Reason | undefined {
    const { trace = [] } = this.after.allocations.decision(service) ?? {};
    return whyWaiting(this.after, service) ?? trace.findLast(({ verdict }) => verdict === "blocked")?.why;
  }

  /** What the allocator objects to after the change, and did not before. */
  #newRefusal(service: string): Reason | undefined {
    const { pending, trace = [] } = this.after.allocations.decision(service) ?? {};
    const known = this.before.allocations.decision(service)?.trace ?? [];
    const objections = trace.filter(
      ({ verdict, why }) => verdict === "blocked" || why.code.startsWith("annotation."),
    );
    return [...(pending ? [pending] : []), ...objections.map(({ why }) => why)].find(
      ({ code }) => !known.some(({ why }) => why.code === code),
    );
  }

  #announcerEffect({ service, ...placements }: Compared): Effects["announcers"] {
    const [before, after] = [announcersIn(placements.before), announcersIn(placements.after)];
    if (isEqual(before, after) && isEqual(layer2Nodes(placements.before), layer2Nodes(placements.after)))
      return [];
    return [
      { service, before, after, why: after.length === 0 ? whyUnannounced(this.after, service) : undefined },
    ];
  }

  #connectionEffects(compared: Compared): ConnectionEffect[] {
    const { service, before, after } = compared;
    const [first = ""] = this.before.groups.addressesOf(service);
    if (before.shares.length > 1 && !whyNotPassing(this.before, service))
      return isEqual(before, after) ? [] : [connectionsAmong(this.before, first)];
    const moved = movesOf(compared).map((move) =>
      isSafeMode(this.after) ? cutInSafeMode : connectionsAfterMove(this.before, move.address, move),
    );
    const [current, next] = [preferredNodes(this.before, before), preferredNodes(this.after, after)];
    const isRerouted = current.length > 0 && next.length > 0 && !isEqual(current, next);
    return isRerouted ? [...moved, { areKept: false, why: reason("connections.bgp") }] : moved;
  }

  /** Nothing tells on which of a node's networks the clients are. */
  #unknownInterfaces({ before, after }: Compared): Reason[] {
    return [...after.layer2].flatMap(([address, { node, interfaces }]) => {
      const earlier = before.layer2.get(address)?.interfaces;
      if (node === undefined || interfaces.length === 0 || isEqual(earlier, interfaces)) return [];
      const usable = clusterOf(this.after).electorate.node(node)?.facts?.interfaces;
      if (!usable) return reason("predict.unreported-interfaces", { node });
      const left = usable
        .map(({ name }) => name)
        .filter((name) => earlier && (earlier.length === 0 || matchesInterface(earlier, name)))
        .filter((name) => !matchesInterface(interfaces, name));
      return left.length > 0 ? reason("predict.fewer-interfaces", { node, interfaces: left.join(", ") }) : [];
    });
  }

  /** The network decides the addresses of some pools. */
  #unknownAddresses(): Reason[] {
    const { before, after } = this;
    return after.config.pools.flatMap((current) => {
      const { name: pool, dhcp, prefix } = current;
      const isChanged = !isEqual(
        current,
        before.config.pools.find(({ name }) => name === pool),
      );
      return (dhcp || prefix) && isChanged ? reason("predict.from-network", { pool }) : [];
    });
  }
}

/** Why a Service has no address. If it asks for an address or a pool, the reason says so, because free addresses do not help it. */
function whyWaiting({ allocations }: ClusterState, service: string): Reason | undefined {
  const { pending, trace = [] } = allocations.decision(service) ?? {};
  const view = allocations.view(service);
  if (!pending || !view) return undefined;
  const { loadBalancerIps, addressPool } = serviceAnnotations;
  const ignoresField = trace.some(({ why }) => why.code.startsWith("service.ip-ignored"));
  const requests = [
    { setting: loadBalancerIps.name, wanted: loadBalancerIps.text(view) ?? "" },
    { setting: "spec.loadBalancerIP", wanted: ignoresField ? "" : (view.loadBalancerIP ?? "") },
    { setting: addressPool.name, wanted: addressPool.read(view) ?? "" },
  ];
  const request = requests.find(({ wanted }) => wanted !== "");
  return request ? withCause("predict.pinned", request, pending) : pending;
}

/** Whether two predictions agree. If one ran out of time, only its complete part is compared. */
export function isSameOutcome(one: string, other: string): boolean {
  return one !== "" && (one.startsWith(other) || other.startsWith(one));
}

function digestOf(value: unknown): string {
  return sha256(new TextEncoder().encode(JSON.stringify(value)))
    .subarray(0, 12)
    .toHex();
}

/** The event that a what-if predicts. */
export function eventOfNode({ nodes }: ClusterState, node: string, event: NodeEvent): ClusterEvent {
  if (event === "fails") return { type: "nodeFailure", node };
  const view = nodes.get(node);
  const annotations = { ...view?.annotations, [drainAnnotation]: "true" };
  return { type: "node", name: node, view: view && { ...view, annotations } };
}

function placementOf(state: ClusterState, service: string): Placement {
  const addresses = isAdvertised(state, service, "l2Advertisements") ? state.groups.addressesOf(service) : [];
  const expected = expectedRoutes(state, service);
  const routes = Map.groupBy(expected, ({ peer, route }) => `${peer} ${formatPrefix(route.prefix)}`);
  return {
    layer2: new Map(addresses.map((address) => [address, expectedAnswer(state, address)])),
    shares: sharesOf(state, service),
    bgp: [...new Set(expected.map(({ node }) => node.name))],
    routes: new Map(Array.from(routes, ([key, all]) => [key, all.map(senderText).join()])),
  };
}

function movesOf({ service, before, after }: Compared): Layer2Move[] {
  return [...after.layer2].flatMap(([address, { node: to }]) => {
    const from = before.layer2.get(address)?.node;
    return from && to && from !== to ? { address, service, from, to } : [];
  });
}

function senderText({ node, route: { localPref, communities, steering } }: ExpectedRoute): string {
  return [node.name, node.isDraining, localPref, communities, JSON.stringify(steering)].join();
}

/** The nodes that routers send to. They use a drained node only if there is no other. */
function preferredNodes(state: ClusterState, { bgp }: Placement): readonly string[] {
  const undrained = bgp.filter((node) => !drainedOverBgp(state).has(node));
  return undrained.length > 0 ? undrained : bgp;
}

function layer2Nodes({ layer2 }: Placement): string[] {
  return [...layer2.values()].flatMap(({ node }) => node ?? []);
}

function announcersIn(placement: Placement): Effects["announcers"][number]["before"] {
  return announcerList(layer2Nodes(placement), placement.bgp);
}

function sessionEffects(before: ClusterState, after: ClusterState): SessionEffect[] {
  const [current, next] = [expectedSessions(before), expectedSessions(after)];
  const effects = new Map<string, SessionEffect>();
  for (const node of new Set([...current.keys(), ...next.keys()])) {
    const [had, has] = [current.get(node) ?? [], next.get(node) ?? []];
    for (const peer of new Set([...had, ...has].map((session) => session.peer))) {
      const [one, other] = [had, has].map((sessions) => sessions.find((session) => session.peer === peer));
      if (isEqual(one, other)) continue;
      const effect = {
        peer,
        before: one?.state ?? "none",
        after: other?.state ?? "none",
        why: other?.why,
      } as const;
      effects.getOrInsert(JSON.stringify(effect), { ...effect, nodes: [] }).nodes.push(node);
    }
  }
  return [...effects.values()];
}

function routeEffects(compared: readonly Compared[]): RouteEffect[] {
  // Several Services may have one prefix.
  const [before, after] = (["before", "after"] as const).map((side) => {
    const routes = new Map<string, Set<string>>();
    for (const one of compared)
      for (const [key, senders] of one[side].routes) routes.getOrInsert(key, new Set()).add(senders);
    return routes;
  }) as [Map<string, Set<string>>, Map<string, Set<string>>];
  const byPeer = Map.groupBy(new Set([...before.keys(), ...after.keys()]), (key) =>
    key.slice(0, key.indexOf(" ")),
  );
  return Array.from(byPeer, ([peer, keys]): RouteEffect => {
    const kept = keys.filter((key) => before.has(key) && after.has(key));
    const changed = kept.filter(
      (key) => before.get(key)?.symmetricDifference(after.get(key) ?? new Set()).size,
    ).length;
    const had = keys.filter((key) => before.has(key)).length;
    const has = keys.filter((key) => after.has(key)).length;
    return { peer, before: had, after: has, added: has - kept.length, removed: had - kept.length, changed };
  }).filter(({ added, removed, changed }) => added + removed + changed > 0);
}
