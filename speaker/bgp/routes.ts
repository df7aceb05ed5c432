import { parseCommunity, type Route } from "#core/bgp/mod.ts";
import { type RouteChange, RouteTable } from "#core/bgp/routes/mod.ts";
import { formatPrefix, type Prefix, type PrefixText, parsePrefix, prefixOfText } from "#core/net/mod.ts";
import type { ServiceRoute } from "#core/speaker/mod.ts";
import type { PeerSettings } from "./peer_settings.ts";
import type { BgpSpeaker } from "./speaker.ts";

/** The routes of each Service, by `namespace/name`. */
type Progress = ReadonlyMap<string, readonly ServiceRoute[]>;

/** Gives the BGP sessions the routes of this node's Services, and reports how far each route has got towards each peer. */
export class Routes {
  readonly #table = new RouteTable();
  /** Prefixes of each Service. */
  readonly #prefixes = new Map<string, readonly string[]>();
  /** Undefined until setPeers(): a speaker that only records has no sessions. */
  #peers: readonly string[] | undefined;

  /** Calls back with the Services whose routes were sent, withdrawn, withheld, or lost with their session. */
  constructor(
    private readonly bgp: BgpSpeaker,
    private readonly onProgress: (services: Progress) => void,
  ) {
    bgp.onProgress((changed) => this.#progressed(changed));
  }

  setPeers(peers: readonly PeerSettings[]): void {
    const before = new Set(this.#peers);
    this.bgp.setPeers(peers);
    this.#peers = peers.map((peer) => peer.name);
    for (const peer of this.#peers) if (!before.has(peer)) this.bgp.setRoutes(peer, this.#allFor(peer));
  }

  /** The progress of a Service's routes. */
  of(service: string): ServiceRoute[] {
    return (this.#prefixes.get(service) ?? []).flatMap((text) => {
      const prefix = parsePrefix(text);
      if (!prefix) return [];
      const peers = (this.#peers ?? []).flatMap((peer) => this.bgp.progress(peer, prefix) ?? []);
      return [{ prefix: text, peers }];
    });
  }

  apply(changes: readonly RouteChange[]): void {
    const touched = new Set<PrefixText>();
    for (const change of changes) {
      for (const prefix of this.#table.apply(change)) touched.add(prefix);
      const prefixes = [...new Set(change.after.map((route) => formatPrefix(route.prefix)))];
      if (prefixes.length > 0) this.#prefixes.set(change.service, prefixes);
      else this.#prefixes.delete(change.service);
    }
    if (touched.size === 0) return;
    for (const peer of this.#peers ?? []) this.#send(peer, touched);
    // A Service that shares its prefix with others changes nothing on the wire, but still has peers.
    this.#notify(new Set(changes.map((change) => change.service)));
  }

  #progressed(changed: ReadonlySet<Prefix>): void {
    this.#notify(new Set([...changed].flatMap((prefix) => this.#table.servicesOf(formatPrefix(prefix)))));
  }

  #notify(services: ReadonlySet<string>): void {
    if (services.size > 0)
      this.onProgress(new Map(Array.from(services, (service) => [service, this.of(service)])));
  }

  #send(peer: string, touched: ReadonlySet<PrefixText>): void {
    const announce: Route[] = [];
    const withdraw: Prefix[] = [];
    for (const text of touched) {
      const route = this.#routeFor(text, peer);
      if (route) announce.push(route);
      else withdraw.push(prefixOfText(text));
    }
    this.bgp.changeRoutes(peer, { announce, withdraw });
  }

  #allFor(peer: string): Route[] {
    return [...this.#table.prefixes()].flatMap((prefix) => this.#routeFor(prefix, peer) ?? []);
  }

  #routeFor(prefix: string, peer: string): Route | undefined {
    const route = this.#table.routeFor(prefix, peer);
    return (
      route && { ...route, communities: route.communities.flatMap((text) => parseCommunity(text) ?? []) }
    );
  }
}
