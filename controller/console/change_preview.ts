import { announceBgp } from "#core/bgp/routes/mod.ts";
import type { Config } from "#core/config/mod.ts";
import {
  type EndpointView,
  type NodeView,
  ServiceBook,
  type ServiceView,
  serviceKey,
} from "#core/ipam/mod.ts";
import type { AddressMove, Effects, NodeFailure, ServiceRow } from "#core/report/mod.ts";
import type { Clock, EndpointIndex, Informer, NamespaceView, VersionedService } from "#k8s/mod.ts";
import type { Speakers } from "../speakers.ts";
import { World } from "../world.ts";

interface Parts {
  book: ServiceBook;
  services: Informer<VersionedService>;
  nodes: Informer<NodeView>;
  namespaces: Informer<NamespaceView>;
  endpoints: EndpointIndex;
  speakers: Speakers;
  world: World;
  loadBalancerClass: string;
  clock: Clock;
}

/** A hypothetical change of the cluster. */
export interface Hypothesis {
  config?: Config;
  /** A changed or new object. */
  service?: VersionedService;
  /** The endpoints of `service`; absent: its current ones. */
  podsOf?: readonly EndpointView[];
  /** A deleted object, by `namespace/name`. */
  removedService?: string;
  node?: NodeView;
  /** The node's speaker and Pods are gone. */
  deadNode?: string;
}

/** How many are shown; the others are counted. */
const effectsMax = 50;
const movesMax = 500;
/** The rest of the controller waits at most this long at a time. */
const sliceMs = 20;
/** After this time in total the comparison stops, and the result says that it is incomplete. */
const budgetMs = 3_000;

/** The addresses of a Service and their announcers. */
interface Placement {
  addresses: readonly string[];
  /** The node that answers ARP and NDP. */
  layer2: string | undefined;
  bgp: readonly string[];
}

interface Comparison {
  service: string;
  before: Placement;
  after: Placement;
  /** After the change. */
  world: World;
}

/**
 * Predicts the effect of a change: the code that allocates addresses and elects announcers runs on a copy of the real
 * state. Nothing is written, and the real state is not changed.
 */
export class ChangePreview {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Services that would get another address or other announcers. */
  async effects(hypothesis: Hypothesis): Promise<Effects> {
    const found: Effects = { addresses: [], announcers: [], more: 0 };
    const note = <Change>(list: Change[], change: Change) => {
      if (list.length < effectsMax) list.push(change);
      else found.more++;
    };
    const isWhole = await this.#compare(hypothesis, ({ service, before, after }) => {
      if (!sameTexts(before.addresses, after.addresses)) {
        note(found.addresses, { service, before: [...before.addresses], after: [...after.addresses] });
      } else if (before.layer2 !== after.layer2 || !sameTexts(before.bgp, after.bgp)) {
        note(found.announcers, { service, before: announcersOf(before), after: announcersOf(after) });
      }
    });
    return isWhole ? found : { ...found, isPartial: true };
  }

  /** Where each address of the node would move if the node failed now. */
  async nodeFailure(node: string): Promise<NodeFailure> {
    const moves = new Map<string, AddressMove>();
    const takenBy = new Map<string, number>();
    const bgp = { total: 0, alone: [] as string[] };
    const isWhole = await this.#compare({ deadNode: node }, ({ service, before, after, world }) => {
      if (before.bgp.includes(node)) {
        bgp.total++;
        if (after.bgp.length === 0 && after.layer2 === undefined) bgp.alone.push(service);
      }
      if (before.layer2 !== node) return;
      for (const address of after.addresses) {
        const known = moves.get(address);
        if (known) {
          known.services.push(service);
          continue;
        }
        const { layer2: to } = after;
        const why = to === undefined ? world.election(address)?.blocked : undefined;
        moves.set(address, {
          address,
          services: [service],
          ...(to !== undefined && { to }),
          ...(why && { why }),
        });
        if (to !== undefined) takenBy.set(to, (takenBy.get(to) ?? 0) + 1);
      }
    });
    // Addresses without a new announcer come first.
    const all = [...moves.values()].sort((a, b) => Number(a.to !== undefined) - Number(b.to !== undefined));
    return {
      moves: all.slice(0, movesMax),
      total: all.length,
      takenBy: Array.from(takenBy, ([taker, addresses]) => ({ node: taker, addresses })),
      bgp: { total: bgp.total, alone: bgp.alone.slice(0, effectsMax) },
      ...(!isWhole && { isPartial: true }),
    };
  }

  /** Compares each Service before and after the change; false: there was no time for all. */
  async #compare(hypothesis: Hypothesis, look: (comparison: Comparison) => void): Promise<boolean> {
    const { book, world, clock } = this.#parts;
    const startedAt = clock.steady();
    const after = this.#simulate(hypothesis);
    let sliceAt = startedAt;
    for (const { service } of [...book.decisions()]) {
      look({
        ...{ service, world: after.world },
        before: placementOf(service, book, world),
        after: placementOf(service, after.book, after.world),
      });
      const now = clock.steady();
      if (now - startedAt > budgetMs) return false;
      if (now - sliceAt > sliceMs) {
        await new Promise((resolve) => setImmediate(resolve));
        sliceAt = clock.steady();
      }
    }
    return true;
  }

  /** The cluster after the change. */
  #simulate(hypothesis: Hypothesis): { book: ServiceBook; world: World } {
    const { services, nodes, endpoints, speakers, world, clock } = this.#parts;
    const { config = world.config, service, podsOf, deadNode, node } = hypothesis;
    const isTheirs = (key: string) => service !== undefined && serviceKey(service) === key;
    const book = this.#changesAddresses(hypothesis)
      ? this.#decideAgain(config, hypothesis)
      : this.#parts.book;
    const imagined = new World({
      ...{ book, clock },
      config: () => config,
      services: { get: (key) => (isTheirs(key) ? service : services.get(key)) },
      nodes: { values: () => changedNodes(nodes, node) },
      endpoints: {
        of: (key) => {
          const all = podsOf && isTheirs(key) ? podsOf : endpoints.of(key);
          return deadNode === undefined ? all : all.filter(({ nodeName }) => nodeName !== deadNode);
        },
      },
      speakers: {
        livesOn: (name) => name !== deadNode && speakers.livesOn(name),
        factsOn: (name) => (name === deadNode ? undefined : speakers.factsOn(name)),
        announcerOf: (address) => {
          const announcer = speakers.announcerOf(address);
          return announcer === deadNode ? undefined : announcer;
        },
      },
    });
    for (const decision of book.decisions()) imagined.serviceChanged(decision.service);
    return { book, world: imagined };
  }

  #changesAddresses({ config, service, removedService }: Hypothesis): boolean {
    if (service || removedService !== undefined) return true;
    return config !== undefined && !Bun.deepEquals(config.pools, this.#parts.world.config.pools);
  }

  #decideAgain({ pools }: Config, { service, removedService }: Hypothesis): ServiceBook {
    const { services, namespaces, loadBalancerClass, clock } = this.#parts;
    const book = new ServiceBook(loadBalancerClass === "" ? {} : { loadBalancerClass });
    book.tick(clock.steady());
    book.setPools(pools);
    for (const { name, labels } of namespaces.values()) book.setNamespace(name, labels);
    for (const view of services.values()) if (serviceKey(view) !== removedService) book.upsert(view);
    if (service) book.upsert(service);
    book.startAllocating();
    return book;
  }

  /** The cluster with that Service, whose Pods are those of `podsOf`. */
  withService(
    service: VersionedService,
    podsOf: readonly EndpointView[],
  ): { book: ServiceBook; world: World } {
    return this.#simulate({ service, podsOf });
  }
}

function* changedNodes(nodes: Informer<NodeView>, changed: NodeView | undefined): Generator<NodeView> {
  for (const node of nodes.values()) yield changed?.name === node.name ? changed : node;
}

function placementOf(service: ServiceView["name"], book: ServiceBook, world: World): Placement {
  const decision = book.decision(service);
  const addresses = decision?.addresses ?? [];
  const pool = decision?.pool ?? "";
  const { config } = world;
  const [address] = addresses;
  const winner =
    address !== undefined && config.l2Advertisements.some(({ pools }) => pools.has(pool))
      ? world.election(address)?.winner
      : undefined;
  return { addresses, layer2: winner, bgp: bgpNodes(service, world) };
}

function announcersOf({ layer2, bgp }: Placement): ServiceRow["announcers"] {
  return [
    ...(layer2 === undefined ? [] : [{ node: layer2, protocol: "layer2" } as const]),
    ...bgp.map((node) => ({ node, protocol: "bgp" }) as const),
  ];
}

function bgpNodes(service: string, world: World): string[] {
  const { bgpAdvertisements } = world.config;
  if (bgpAdvertisements.length === 0) return [];
  const announced = world.announced(service);
  if (!announced) return [];
  const { nodes, ignoreExcludeLabel } = world.cluster();
  return nodes
    .filter((node) => node.hasSpeaker)
    .filter((node) => announceBgp(announced, bgpAdvertisements, node, ignoreExcludeLabel).routes.length > 0)
    .map(({ name }) => name);
}

function sameTexts(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((text, index) => text === b[index]);
}
