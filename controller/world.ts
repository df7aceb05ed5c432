import { announceBgp } from "#core/bgp/routes/mod.ts";
import {
  type AddressGroup,
  AddressGroups,
  type AnnouncedService,
  type Cluster,
  matchingAdvertisements,
  NodeAddresses,
  type NodeFacts,
  parseDrain,
} from "#core/cluster/mod.ts";
import type { Config } from "#core/config/mod.ts";
import type { Decision, NodeView, ServiceBook } from "#core/ipam/mod.ts";
import {
  ElectionGroup,
  Electorate,
  elect,
  type Layer2Election,
  planSpread,
  type SpreadPlace,
} from "#core/l2/election/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { MissingAnnouncement } from "#core/report/mod.ts";
import type { Clock, EndpointIndex, Informer, VersionedService } from "#k8s/mod.ts";
import { speakerFacts } from "./speaker_facts.ts";
import type { Speakers } from "./speakers.ts";

interface Parts {
  book: ServiceBook;
  services: Pick<Informer<VersionedService>, "get">;
  nodes: Pick<Informer<NodeView>, "values">;
  endpoints: Pick<EndpointIndex, "of">;
  /** Without `announcers` only elections are known, and the winner counts as the announcer. */
  speakers: Pick<Speakers, "livesOn" | "factsOn" | "announcerOf"> &
    Partial<Pick<Speakers, "announcers" | "ignoresExcludeLabel">>;
  clock: Pick<Clock, "now">;
  config(): Config | undefined;
}

const noConfig: Config = {
  pools: [],
  l2Advertisements: [],
  bgpAdvertisements: [],
  peers: [],
  bfdProfiles: [],
};

/**
 * Which node should announce each address: the speakers' own computation, repeated with the controller's view of the
 * facts. Results are cached until a fact changes.
 */
export class World {
  readonly #parts: Parts;
  readonly #groups = new AddressGroups();
  readonly #elections = new Map<string, Layer2Election>();
  #nodes: readonly NodeFacts[] | undefined;
  #electorate: Electorate | undefined;
  #nodeAddresses: NodeAddresses | undefined;
  #spread: ReadonlyMap<string, SpreadPlace> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get config(): Config {
    return this.#parts.config() ?? noConfig;
  }

  /** Nodes, speakers or the configuration changed. */
  factsChanged(): void {
    this.#nodes = undefined;
    this.#electorate = undefined;
    this.#nodeAddresses = undefined;
    this.#spread = undefined;
    this.#elections.clear();
  }

  /** The announcer of the address changed. This matters if the failback policy keeps the current announcer. */
  announcerChanged(address: string): void {
    this.#elections.delete(address);
  }

  /** A Service, its addresses or its endpoints changed. Returns every Service whose election may change. */
  serviceChanged(service: string): readonly string[] {
    // The addresses that it releases now belong to another group, or to none.
    this.#forgetElections(service);
    if (this.#spread && this.#spread.size > 0) this.#elections.clear();
    this.#spread = undefined;
    const touched = this.#groups.set(service, this.#parts.book.announced(service)?.addresses ?? []);
    for (const neighbour of touched) this.#forgetElections(neighbour);
    return touched;
  }

  #forgetElections(service: string): void {
    if (this.#elections.size === 0) return;
    for (const address of this.#groups.groupOf(service)?.addresses ?? []) this.#elections.delete(address);
  }

  addressesOf(service: string): readonly string[] {
    return this.#groups.addressesOf(service);
  }

  holdersOf(address: string): ReadonlySet<string> {
    return this.#groups.holdersOf(address);
  }

  /** Undefined while the Service holds no address. */
  announced(service: string): AnnouncedService | undefined {
    const { book, services, endpoints } = this.#parts;
    const decision = book.announced(service);
    const view = services.get(service);
    if (!view || !decision?.pool || decision.addresses.length === 0) return undefined;
    this.#nodeAddresses ??= new NodeAddresses(this.cluster().nodes);
    return {
      view: { ...view, ingress: decision.addresses },
      pool: decision.pool,
      endpoints: endpoints.of(service),
      owners: this.#nodeAddresses.ownersOf(decision.addresses),
    };
  }

  /** The node that should answer for the address, and the rank of every node. */
  election(address: string): Layer2Election | undefined {
    const known = this.#elections.get(address);
    if (known) return known;
    const [holder] = this.#groups.holdersOf(address);
    const group = holder === undefined ? undefined : this.#groups.groupOf(holder);
    if (!group) return undefined;
    for (const [one, election] of this.#elect(group)) this.#elections.set(one, election);
    return this.#elections.get(address);
  }

  #elect(group: AddressGroup): Map<string, Layer2Election> {
    const spread = this.#spreadPlaces().get(group.firstAddress);
    const elections = elect(this.#contest(group), this.#candidates(), this.#parts.clock.now(), spread);
    return new Map(elections.flatMap((election) => election.addresses.map((address) => [address, election])));
  }

  #candidates(): Electorate {
    this.#electorate ??= new Electorate(this.cluster());
    return this.#electorate;
  }

  /**
   * Speakers read the current announcer from the ServiceL2Status. The node that they report is the same one, except for
   * short delays.
   */
  #contest({ services, addresses, firstAddress }: AddressGroup) {
    const { speakers } = this.#parts;
    const [incumbent] = addresses.flatMap((address) => speakers.announcerOf(address) ?? []);
    const announced = services.flatMap((service) => this.announced(service) ?? []);
    return new ElectionGroup(
      { addresses, firstAddress, services: announced, incumbent },
      this.config.l2Advertisements,
    );
  }

  /** Planned for all groups at once, and only if an advertisement requires it. */
  #spreadPlaces(): ReadonlyMap<string, SpreadPlace> {
    const advertisements = this.config.l2Advertisements;
    if (!advertisements.some(({ policy }) => policy?.isSpread)) return new Map();
    if (!this.#spread) {
      const groups = new Map<string, AddressGroup>();
      for (const service of this.#groups.services()) {
        const group = this.#groups.groupOf(service);
        if (group) groups.set(group.firstAddress, group);
      }
      const contests = [...groups.values()].map((group) => this.#contest(group));
      this.#spread = planSpread(contests, this.#candidates(), this.#parts.clock.now());
    }
    return this.#spread;
  }

  /** The node that answers for the address, as the speakers report it. */
  announcerOf(address: string): string | undefined {
    const { speakers } = this.#parts;
    return speakers.announcers ? speakers.announcerOf(address) : this.election(address)?.winner;
  }

  /** Whether an advertisement sends the Service's routes to that BGPPeer. */
  isFor(service: string, peer: string): boolean {
    const announced = this.announced(service);
    const advertisements = announced ? matchingAdvertisements(announced, this.config.bgpAdvertisements) : [];
    return advertisements.some(({ peers }) => peers.length === 0 || peers.includes(peer));
  }

  /** Where the Service should be announced and is not, as the speakers report it. */
  missingOf(service: string): MissingAnnouncement[] {
    return this.#parts.speakers.announcers?.missingOf(service) ?? [];
  }

  /** Whether that node sent a route for the Service to a router, and if not, the reason if it is known. */
  routeFrom(node: string, service: string): { isSent: boolean; why?: Reason } {
    const { announcers } = this.#parts.speakers;
    if (!announcers || announcers.bgpOf(service).has(node)) return { isSent: true };
    const missing = announcers.missingOf(service).find((one) => one.node === node && one.protocol === "bgp");
    const why = missing?.why ?? announcers.withoutSession(node);
    return { isSent: false, ...(why && { why }) };
  }

  /** Why no node announces the Service: the reason that a speaker reports, or else the election's. */
  whyUnannounced(decision: Decision): Reason {
    const [missing] = this.missingOf(decision.service);
    if (missing) return missing.why;
    const service = this.announced(decision.service);
    const [address] = decision.addresses;
    if (!service || address === undefined) return reason("announce.no-candidate");
    const isLayer2 = this.#isCovered(decision, "l2Advertisements");
    const isBgp = this.#isCovered(decision, "bgpAdvertisements");
    if (!isLayer2 && !isBgp) {
      return reason("announce.no-advertisement", { protocol: "layer 2 or BGP", pool: service.pool });
    }
    const election = isLayer2 ? this.election(address) : undefined;
    if (election?.blocked) return nearestBarrier(election) ?? election.blocked;
    if (election) return reason("announce.not-yet", { node: election.winner ?? "" });
    const { nodes } = this.cluster();
    const able = nodes.find((node) => this.#blockedBgp(service, node) === undefined);
    if (able) {
      const { why } = this.routeFrom(able.name, decision.service);
      return why ?? reason("announce.not-yet", { node: able.name });
    }
    const [first] = nodes;
    return (first && this.#blockedBgp(service, first)) ?? reason("announce.no-candidate");
  }

  cluster(): Cluster {
    const { nodes, speakers } = this.#parts;
    this.#nodes ??= [...nodes.values()].map(
      ({ name, labels, networkUnavailable, internalIPs, annotations = {} }) => {
        const facts = speakers.factsOn(name);
        const drain = parseDrain(annotations);
        return {
          name,
          labels,
          networkUnavailable,
          addresses: internalIPs,
          hasSpeaker: speakers.livesOn(name),
          ...("isDraining" in drain && drain.isDraining && { isDraining: true }),
          ...(facts && { facts: speakerFacts(facts) }),
        };
      },
    );
    return { nodes: this.#nodes, ignoreExcludeLabel: speakers.ignoresExcludeLabel?.() ?? false };
  }

  #isCovered(decision: Decision, kind: "l2Advertisements" | "bgpAdvertisements"): boolean {
    const { pool } = decision;
    return pool !== undefined && this.config[kind].some((advertisement) => advertisement.pools.has(pool));
  }

  #blockedBgp(service: AnnouncedService, node: NodeFacts): Reason | undefined {
    const { blocked } = announceBgp(
      service,
      this.config.bgpAdvertisements,
      node,
      this.cluster().ignoreExcludeLabel,
      this.cluster().nodes,
    );
    return blocked ?? (node.hasSpeaker ? undefined : reason("announce.speaker-absent", { node: node.name }));
  }
}

/** Reasons why a node is no candidate that come from the configuration, not from a failure. */
const ordinary: ReadonlySet<string> = new Set(["announce.no-local-endpoints", "announce.node-not-selected"]);

/** The problem of the only node that could announce. */
function nearestBarrier({ ranking }: Layer2Election): Reason | undefined {
  const [first, ...others] = ranking.filter(({ why }) => !ordinary.has(why.code));
  return others.length === 0 ? first?.why : undefined;
}
