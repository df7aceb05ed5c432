/* The way of the traffic as four columns: routers and LANs, nodes, Services, and the nodes of their Pods. */
import {
  type ClusterState,
  cachedByRevision,
  isDraining,
  sameEach,
  trafficStepMs,
} from "#core/cluster/mod.ts";
import { answeringFor, missingOf, routingNodes } from "./announcements.ts";
import { failingNodes } from "./delivery.ts";
import { isAdvertised } from "./expected.ts";
import { type Filled, intoBoxes, type Thing } from "./map_boxes.ts";
import { clusterOf, subnetsOf, zoneOf } from "./nodes.ts";
import type { MapBox, MapLine, NetworkMap, TrafficSeries } from "./shapes/map.ts";
import { deadNodes, sessionRows, silentSpeakers } from "./speakers.ts";
import { unreachableServices } from "./troubles.ts";

/** The nodes that announce a Service. */
export interface Announcers {
  readonly layer2: readonly string[];
  readonly bgp: readonly string[];
}

/** A predicted state, and the Services whose announcers differ in it. */
export interface Predicted {
  readonly state: ClusterState;
  readonly changed: ReadonlyMap<string, Announcers>;
}

interface Service extends Thing, Announcers {
  readonly movedFrom: string | undefined;
}

/** A move is marked for this long. */
const movedMs = 60_000;
const none: readonly string[] = [];

/** The whole cluster. */
export const networkMap: (state: ClusterState) => NetworkMap = cachedByRevision((state) =>
  predictedMap(state),
);

/** The same with a predicted change. All that the change leaves alone is as the speakers report it. */
export function predictedMap(state: ClusterState, predicted?: Predicted): NetworkMap {
  const keys = Object.values((predicted?.state ?? state).byStatus).flatMap((all) =>
    Array.from(all, ({ key }) => key),
  );
  return draw(state, servicesOf(state, keys, predicted), predicted?.state ?? state);
}

/** One Service's part, from the routers to its Pods; undefined if there is no such Service. */
export function serviceMap(state: ClusterState, key: string): NetworkMap | undefined {
  const [service] = state.services.get(key)?.status ? servicesOf(state, [key]) : [];
  if (!service) return undefined;
  const nodes = new Set([
    ...service.layer2,
    ...service.bgp,
    ...missingOf(state, key).map(({ node }) => node),
  ]);
  const advertisements = state.config.bgpAdvertisements.filter(({ pools }) => pools.has(service.group));
  return draw(state, [service], state, {
    nodes,
    hasPeer: (peer) => advertisements.some(({ peers }) => peers.length === 0 || peers.includes(peer)),
    pool: isAdvertised(state, key, "l2Advertisements") ? service.group : undefined,
  });
}

/** Undefined if no speaker counts. */
export function trafficOf(
  { speakers, groups }: ClusterState,
  subject: { node: string } | { service: string },
): TrafficSeries | undefined {
  const reporting = speakers.announcers.states().map(({ node }) => node);
  const series =
    "node" in subject
      ? speakers.traffic.seriesOf(subject, [subject.node])
      : speakers.traffic.seriesOf({ addresses: groups.addressesOf(subject.service) }, reporting);
  return series && { ...series, stepMs: trafficStepMs };
}

function servicesOf(state: ClusterState, keys: readonly string[], predicted?: Predicted): Service[] {
  const { groups, book } = predicted?.state ?? state;
  const unreachable = unreachableServices(state);
  const moves = new Map(
    (predicted ? [] : state.speakers.moves.list(Number.POSITIVE_INFINITY))
      .filter(({ at, from, to }) => from && to && from !== to && state.now.wall - at < movedMs)
      .reverse()
      .map((move) => [move.address, move]),
  );
  return keys.map((name) => {
    const addresses = groups.addressesOf(name);
    const own = state.groups.addressesOf(name);
    const current =
      own.length === 1
        ? answeringFor(state, own[0] as string)
        : own.flatMap((one) => answeringFor(state, one));
    const changed = predicted?.changed.get(name);
    const [layer2, bgp] = [changed?.layer2 ?? current, changed?.bgp ?? routingNodes(state, name)];
    const move = moves.get(addresses[0] ?? "");
    const [from, to] = changed ? [current[0], layer2[0]] : [move?.from, move?.to];
    const isDown = layer2.length + bgp.length === 0 || unreachable.has(name);
    const isPartial = !changed && state.services.get(name)?.status === "partial";
    return {
      name,
      group: (addresses.length > 0 && book.announced(name)?.pool) || "",
      state: addresses.length === 0 ? "waiting" : isDown ? "down" : isPartial ? "partial" : "good",
      layer2,
      bgp,
      movedFrom: from !== to && to === layer2[0] && to !== undefined ? from : undefined,
    };
  });
}

/** What a Service's own map shows of the cluster. */
interface Part {
  readonly nodes: ReadonlySet<string>;
  hasPeer(peer: string): boolean;
  /** Its pool, if that is announced on layer 2. */
  readonly pool: string | undefined;
}

/** Each line once. */
class Lines {
  readonly all = new Map<string, MapLine>();

  between(from: MapBox, to: MapBox, kind: MapLine["kind"]): MapLine {
    const key = `${from.id} ${to.id} ${kind}`;
    const line = this.all.get(key) ?? { from: from.id, to: to.id, kind };
    this.all.set(key, line);
    return line;
  }
}

/** `shown` is the state itself, or a prediction. */
function draw(state: ClusterState, all: readonly Service[], shown: ClusterState, part?: Part): NetworkMap {
  const lines = new Lines();
  const nodeThings = nodesOf(state, shown);
  const nodes = intoBoxes(
    "node",
    nodeThings.filter(({ name }) => part?.nodes.has(name) ?? true),
  );
  const nodeBoxes = boxesByName(nodes);
  const services = intoBoxes("service", all);
  for (const filled of services) connectService(shown, filled, nodeBoxes, lines);
  if (shown === state) addTraffic(state, services, nodeBoxes, lines);
  return {
    networks: networks(state, shown, nodeBoxes, lines, part),
    nodes: nodes.map(({ box }) => ({ ...box, amount: part ? undefined : (box.amount ?? 0) })),
    services: services.map(({ box }) => box),
    pods: pods(shown, services, nodeThings, lines),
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
  const { living } = clusterOf(state);
  const dead = deadNodes(state);
  return Array.from(new Set(state.speakers.all().map(({ node }) => node)).union(living), (name) => {
    const view = shown.nodes.get(name);
    const states = {
      down: dead.has(name) || shown.failedNodes.has(name),
      failing: failing.has(name),
      silent: silent.has(name),
      drained: isDraining(view ?? {}),
    };
    const found = (["down", "failing", "silent", "drained"] as const).find((one) => states[one]);
    return { name, group: zoneOf(view) ?? "", state: found ?? "good" };
  });
}

/** Neighbours mostly have the same BGP announcers, so these are looked up once for each run. */
function connectService(
  shown: ClusterState,
  { box, things }: Filled<Service>,
  nodeBoxes: ReadonlyMap<string, MapBox>,
  lines: Lines,
): void {
  const boxesOf = (nodes: readonly string[]): Set<MapBox> =>
    new Set(nodes.flatMap((node) => nodeBoxes.get(node) ?? []));
  const answering = new Map<MapBox, boolean>();
  let [run, routing, length] = [none, new Set<MapBox>(), 0];
  const endRun = (): void => {
    for (const from of routing) {
      from.amount = (from.amount ?? 0) + length;
      lines.between(from, box, "bgp");
    }
  };
  for (const { layer2, bgp, movedFrom } of things) {
    if (!sameEach(run, bgp, Object.is)) {
      endRun();
      [run, routing, length] = [bgp, boxesOf(bgp), 0];
    }
    length++;
    for (const from of layer2.length === 1 ? [nodeBoxes.get(layer2[0] as string)] : boxesOf(layer2)) {
      if (!from) continue;
      if (!routing.has(from)) from.amount = (from.amount ?? 0) + 1;
      answering.set(from, answering.get(from) || movedFrom !== undefined);
    }
  }
  endRun();
  for (const [from, isNew] of answering) lines.between(from, box, "layer2").isNew = isNew || undefined;
  if (box.is !== "one") return;
  box.address = shown.groups.addressesOf(box.name)[0];
  box.movedFrom = things[0]?.movedFrom;
}

function addTraffic(
  { speakers, groups }: ClusterState,
  services: readonly Filled<Service>[],
  nodeBoxes: ReadonlyMap<string, MapBox>,
  lines: Lines,
): void {
  if (![...nodeBoxes.keys()].some((node) => speakers.traffic.ratesOf(node)?.size)) return;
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
      for (const each of [from, to, line ?? { bitsPerSecond: 0 }])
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
    .map(({ node, peer, address, state: phase }) => {
      return { node, peer, address, isDown: phase !== "Established" || shown.failedNodes.has(node) };
    });
  const routers = intoBoxes(
    "router",
    Array.from(
      Map.groupBy(sessions, ({ peer }) => peer),
      ([name, all]) => {
        const down = all.filter(({ isDown }) => isDown).length;
        return {
          name,
          group: "",
          all,
          state: down === 0 ? "good" : down < all.length ? "partial" : "down",
        } as const;
      },
    ),
  );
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
  return subnets.map(({ prefix, nodes }) => ({ name: prefix, group: "", state: "good", nodes }));
}

/** The Pods that serve the Services, by the nodes that they run on. */
function pods(
  shown: ClusterState,
  services: readonly Filled<Service>[],
  nodes: readonly Thing[],
  lines: Lines,
): MapBox[] {
  const hosts = new Map<string, { pods: Set<string>; behind: Set<MapBox> }>();
  for (const { box, things } of services)
    for (const { name } of things) {
      const { endpoints = [] } = shown.services.get(name) ?? {};
      // A Pod of a dual-stack Service is listed for each family.
      const isIpv6 = endpoints[0]?.addresses[0]?.includes(":");
      for (const { nodeName, canServe, addresses } of endpoints) {
        const address = addresses[0];
        if (!canServe || nodeName === undefined || address?.includes(":") !== isIpv6) continue;
        const host = hosts.get(nodeName) ?? { pods: new Set(), behind: new Set() };
        hosts.set(nodeName, host);
        host.pods.add(address as string);
        host.behind.add(box);
      }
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
  return intoBoxes("pods", things).map(({ box, things: all }) => {
    for (const from of all.flatMap(({ behind }) => [...behind])) lines.between(from, box, "pods");
    return { ...box, amount: all.reduce((sum, host) => sum + host.pods.size, 0) };
  });
}
