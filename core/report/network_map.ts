/* The way of the traffic as four columns: routers and LANs, nodes, Services, and the nodes of their Pods. */

import {
  type ClusterState,
  compareNames,
  computed,
  isCutOff,
  type OfState,
  trafficStepMs,
} from "#core/cluster/mod.ts";
import { bgpAdvertisementsOf, isSentTo } from "#core/config/mod.ts";
import { splitServiceKey } from "#core/ipam/mod.ts";
import { missingOf } from "./announcements.ts";
import { failingNodes } from "./delivery.ts";
import { isAdvertised } from "./expected.ts";
import { type Filled, intoBoxes, singlesMax, type Thing } from "./map_boxes.ts";
import { afterChange, type MapService, mapServices, type Predicted } from "./map_services.ts";
import { cardFaults, networkFaultsByNode } from "./network_faults.ts";
import { clusterOf, subnetsOf, zoneOf } from "./nodes.ts";
import { offNodes } from "./off_nodes.ts";
import { grouped } from "./problems/detected.ts";
import type { MapBox, MapLine, NetworkMap, TrafficSeries } from "./shapes/map.ts";
import type { Share } from "./shapes/services.ts";
import { sessionCondition } from "./shapes/speakers.ts";
import { sharesOf } from "./shares.ts";
import { downNodes, sessionRows, silentSpeakers } from "./speakers.ts";

/** The whole cluster. */
export const networkMap: OfState<NetworkMap> = computed((state) => predictedMap(state));

/** The network map with a predicted change. All that the change leaves alone is as the speakers report it. */
export function predictedMap(state: ClusterState, predicted?: Predicted): NetworkMap {
  const all = [...mapServices(state).values()];
  return draw(
    state,
    predicted ? all.map((each) => afterChange(each, predicted)) : all,
    predicted?.state ?? state,
  );
}

/** One Service's part, from the routers to its Pods; undefined if there is no such Service. */
export function serviceMap(
  state: ClusterState,
  key: string,
  namespaces?: readonly string[],
): NetworkMap | undefined {
  const record = state.services.get(key);
  const service = mapServices(state).get(key);
  if (!service) return undefined;
  const shares = sharesOf(state, key);
  const nodes = new Set([
    ...shares.map(({ node }) => node),
    ...service.announcers.layer2,
    ...service.announcers.bgp,
    ...missingOf(state, key).map(({ node }) => node),
  ]);
  const advertisements = bgpAdvertisementsOf(state.config, service.group);
  return draw(state, [service], state, {
    nodes,
    shares,
    pods: record?.pods ?? [],
    showsTraffic: isTrafficVisible(state, key, namespaces),
    hasPeer: (peer) => isSentTo(advertisements, peer),
    pool: isAdvertised(state, key, "l2Advertisements") ? service.group : undefined,
  });
}

/** Services that share an address share its counters, so a user of some `namespaces` must be allowed to see them all. */
function isTrafficVisible({ groups }: ClusterState, key: string, namespaces?: readonly string[]): boolean {
  const holders = groups.addressesOf(key).flatMap((address) => [...groups.holdersOf(address)]);
  return holders.every((holder) => namespaces?.includes(splitServiceKey(holder).namespace) ?? true);
}

/** Undefined if no speaker counts, or if a user of these `namespaces` may not see it. */
export function trafficOf(
  state: ClusterState,
  subject: { node: string } | { service: string; namespaces?: readonly string[] },
): TrafficSeries | undefined {
  const { speakers, groups, services } = state;
  if ("service" in subject && !isTrafficVisible(state, subject.service, subject.namespaces)) return undefined;
  const reporting = speakers.announcers.states().map(({ node }) => node);
  const series =
    "node" in subject
      ? speakers.traffic.seriesOf(subject, [subject.node])
      : speakers.traffic.seriesOf(
          {
            addresses: groups.addressesOf(subject.service),
            since: services.get(subject.service)?.addressesSince,
          },
          reporting,
        );
  return series && { ...series, stepMs: trafficStepMs };
}

/** What a Service's own map shows of the cluster. */
interface Part {
  readonly nodes: ReadonlySet<string>;
  readonly shares: readonly Share[];
  readonly pods: readonly string[];
  readonly showsTraffic: boolean;
  hasPeer(peer: string): boolean;
  /** The pool, if it is announced on layer 2. */
  readonly pool: string | undefined;
}

/** Each line once. */
class Lines {
  readonly all = new Map<string, MapLine>();

  between(from: MapBox, to: MapBox, kind: MapLine["kind"]): MapLine {
    const key = `${from.id} ${to.id} ${kind}`;
    return this.all.getOrInsert(key, { from: from.id, to: to.id, kind });
  }
}

/** `shown` is the state itself, or a prediction. */
function draw(state: ClusterState, all: readonly MapService[], shown: ClusterState, part?: Part): NetworkMap {
  const lines = new Lines();
  const nodeThings = nodesOf(state, shown);
  const nodes = intoBoxes(
    "node",
    nodeThings.filter(({ name }) => !offNodes(state).has(name) && (part?.nodes.has(name) ?? true)),
  );
  for (const { box, things } of nodes)
    if (things.every(({ name }) => networkFaultsByNode(state).has(name))) box.hasNetworkFault = true;
  const nodeBoxes = boxesByName(nodes);
  const services = intoBoxes("service", all);
  for (const filled of services) connectService(filled, nodeBoxes, lines);
  for (const { node, percent } of part?.shares ?? []) {
    const [from, to] = [nodeBoxes.get(node), services[0]?.box];
    if (!from || !to) continue;
    from.percent = (from.percent ?? 0) + percent;
    if (!lines.all.values().some((line) => line.from === from.id && line.to === to.id))
      lines.between(from, to, "share");
  }
  if (shown === state && (part?.showsTraffic ?? true)) addTraffic(state, services, nodeBoxes, lines);
  return {
    networks: networks(state, shown, nodeBoxes, lines, part),
    nodes: nodes.map(({ box: { amount = 0, ...box } }) =>
      part ? { ...box, isAnnouncer: amount > 0 || undefined } : { ...box, amount },
    ),
    services: services.map(({ box }) => box),
    pods: pods(shown, services, nodeThings, lines, part?.pods ?? []),
    lines: [...lines.all.values()],
  };
}

function boxesByName(column: readonly Filled<Thing>[]): Map<string, MapBox> {
  return new Map(column.flatMap(({ box, things }) => things.map(({ name }) => [name, box] as const)));
}

/** The nodes that have or had a speaker. */
function nodesOf(state: ClusterState, shown: ClusterState): Thing[] {
  const failing = new Set(failingNodes(state).map(({ node }) => node));
  const silent = new Set(silentSpeakers(state).map(({ node }) => node));
  const unread = state.speakers.refusingNodes();
  const { living } = clusterOf(state);
  const dead = downNodes(state);
  return Array.from(new Set(state.speakers.all().map(({ node }) => node)).union(living), (name) => {
    const view = shown.nodes.get(name);
    const fault = networkFaultsByNode(state).get(name);
    const states = {
      down: dead.has(name) || shown.failedNodes.has(name),
      failing: failing.has(name) || (fault && !fault.isShared),
      silent: silent.has(name),
      partial: fault?.isShared,
      drained: clusterOf(shown).electorate.node(name)?.isDraining,
      unchecked: unread.has(name),
    };
    const found = (["down", "failing", "silent", "partial", "drained", "unchecked"] as const).find(
      (one) => states[one],
    );
    return { name, group: zoneOf(view) ?? "", state: found ?? "good" };
  });
}

function connectService(
  { box, things }: Filled<MapService>,
  nodeBoxes: ReadonlyMap<string, MapBox>,
  lines: Lines,
): void {
  const boxesOf = (nodes: readonly string[]): Set<MapBox> =>
    new Set(nodes.flatMap((node) => nodeBoxes.get(node) ?? []));
  for (const [{ layer2, bgp }, all] of Map.groupBy(things, ({ announcers }) => announcers)) {
    const [answering, routing] = [boxesOf(layer2), boxesOf(bgp)];
    const isNew = all.some(({ movedFrom }) => movedFrom !== undefined) || undefined;
    for (const from of routing) lines.between(from, box, "bgp");
    for (const from of answering) lines.between(from, box, "layer2").isNew ??= isNew;
    for (const from of answering.union(routing)) from.amount = (from.amount ?? 0) + all.length;
  }
  if (box.is === "one") Object.assign(box, { address: things[0]?.address, movedFrom: things[0]?.movedFrom });
}

const hasTraffic = computed(({ speakers }) =>
  speakers.all().some(({ node }) => speakers.traffic.ratesOf(node)?.size),
);

function addTraffic(
  state: ClusterState,
  services: readonly Filled<MapService>[],
  nodeBoxes: ReadonlyMap<string, MapBox>,
  lines: Lines,
): void {
  if (!hasTraffic(state)) return;
  const { speakers, groups } = state;
  const boxes = boxesByName(services);
  for (const [node, from] of nodeBoxes) {
    const rates = speakers.announcers.stateOf(node) && speakers.traffic.ratesOf(node);
    const sums = new Map<MapBox, number>();
    for (const [address, rate] of rates ?? []) {
      // Services that share an address share its counters, which count once.
      const to = [...groups.holdersOf(address)].map((holder) => boxes.get(holder)).find(Boolean);
      if (to) sums.set(to, (sums.get(to) ?? 0) + rate);
    }
    for (const [to, rate] of sums) {
      const line = lines.all.get(`${from.id} ${to.id} layer2`) ?? lines.all.get(`${from.id} ${to.id} bgp`);
      // Other nodes get only the delivery check.
      for (const each of line ? [from, to, line] : [])
        each.bitsPerSecond = (each.bitsPerSecond ?? 0) + Math.round(rate);
    }
  }
}

function networks(
  state: ClusterState,
  shown: ClusterState,
  nodeBoxes: ReadonlyMap<string, MapBox>,
  lines: Lines,
  part: Part | undefined,
): MapBox[] {
  const sessions = sessionRows(state)
    .filter(({ node, peer }) => nodeBoxes.has(node) && (part?.hasPeer(peer) ?? true))
    .map((row) => ({ ...row, isDown: sessionCondition(row) === "down" || shown.failedNodes.has(row.node) }));
  const peers = grouped(sessions, ({ peer }) => peer).map((all) => {
    const down = all.filter(({ isDown }) => isDown).length;
    const calm = all.some(({ isUnknown }) => isUnknown) ? "unchecked" : "good";
    const state = down === 0 ? calm : down < all.length ? "partial" : "down";
    return { name: all[0].peer, group: "", all, state } as const;
  });
  const routers = intoBoxes("router", peers);
  for (const { box, things } of routers) {
    const all = things.flatMap((router) => router.all);
    box.address = box.is === "one" ? all[0]?.address : undefined;
    box.amount = all.length;
    box.amountDown = all.filter(({ isDown }) => isDown).length;
    for (const { node, isDown } of all) {
      const line = lines.between(box, nodeBoxes.get(node) as MapBox, "session");
      if (isDown) line.isDown = true;
    }
  }
  const lans = intoBoxes("lan", lansOf(state, part));
  for (const { box, things } of lans)
    for (const node of things.flatMap(({ nodes }) => nodes)) {
      const to = nodeBoxes.get(node);
      if (to && to.state !== "down") lines.between(box, to, "lan");
    }
  return [...routers, ...lans].map(({ box }) => box);
}

/** The subnets that hold a pool announced on layer 2. One without a name stands for those that no speaker reports. */
function lansOf(state: ClusterState, part: Part | undefined): (Thing & { nodes: readonly string[] })[] {
  const advertised = new Set(state.config.l2Advertisements.flatMap(({ pools }) => [...pools]));
  const wanted = [...advertised].filter((pool) => !part || pool === part.pool);
  if (wanted.length === 0) return [];
  const known = subnetsOf(state).filter(({ pools }) => pools.some((pool) => wanted.includes(pool)));
  const subnets = known.length > 0 ? known : [{ prefix: "", nodes: [...clusterOf(state).living] }];
  const cutOff = new Set(
    cardFaults(state)
      .filter(isCutOff)
      .map(({ node, subnet }) => `${node} ${subnet}`),
  );
  return subnets.map(({ prefix, nodes }) => ({
    name: prefix,
    group: "",
    state: "good",
    nodes: nodes.filter((node) => !cutOff.has(`${node} ${prefix}`)),
  }));
}

/** The Pods that serve the Services, by the nodes that they run on. If they are few and all `named`, the boxes list them. */
function pods(
  shown: ClusterState,
  services: readonly Filled<MapService>[],
  nodes: readonly Thing[],
  lines: Lines,
  named: readonly string[],
): MapBox[] {
  const hosts = new Map<string, { pods: number; behind: Set<MapBox> }>();
  for (const { box, things } of services)
    for (const service of things)
      for (const [node, count] of service.pods) {
        const host = hosts.get(node) ?? { pods: 0, behind: new Set() };
        if (host.pods === 0) hosts.set(node, host);
        host.pods += count;
        host.behind.add(box);
      }
  const down = new Set(nodes.filter(({ state }) => state === "down").map(({ name }) => name));
  const things = Array.from(hosts, ([name, host]) => {
    return {
      name,
      group: zoneOf(shown.nodes.get(name)) ?? "",
      state: down.has(name) ? "down" : "good",
      ...host,
    } as const;
  });
  // A dual-stack Service lists each Pod twice.
  const names = [...new Set(named.flatMap((list) => list.split(",")))].sort(compareNames);
  const namesOn = Map.groupBy(
    names.map((text) => text.split(" ")),
    ([, node]) => node,
  );
  const areNamed =
    names.length <= singlesMax && things.every(({ name, pods }) => namesOn.get(name)?.length === pods);
  return intoBoxes("pods", things).map(({ box, things: all }) => {
    for (const from of all.flatMap(({ behind }) => [...behind])) lines.between(from, box, "pods");
    const podNames = areNamed ? namesOn.get(box.name)?.map(([pod = ""]) => pod) : undefined;
    return { ...box, amount: all.reduce((sum, host) => sum + host.pods, 0), podNames };
  });
}
