/** Follows a client's packets through the switches, the router and the nodes' rules. Only ARP and NDP are really sent. */
import { encodeSegment, tcpFlag } from "#core/delivery/mod.ts";
import { decodeArp, decodeNdp, ndpType, neighbourRequest } from "#core/l2/mod.ts";
import { ipv4Text } from "#core/l2/testing/mod.ts";
import { addressOfText, addressToBytes, formatAddress } from "#core/net/mod.ts";
import { bucketCount } from "#core/traffic/buckets.ts";
import { ingressApp, type WatchedService } from "../../../lasting/workload.ts";
import type { Card } from "../os/card.ts";
import { delaysReset, passedOn } from "../os/kernel.ts";
import type { Host } from "../os/lan.ts";
import type { Router } from "../world/router.ts";
import type { Endpoints } from "./endpoints.ts";
import type { Node } from "./node.ts";
import { type Outcome, type PodConnection, PodTraffic, sendToPod } from "./pod_traffic.ts";

/** Linux confirms a neighbour about this often. */
const neighbourMs = 30_000;
/** Linux repeats a request a little later than after a second. An exact second would always meet a rate limit in the same phase. */
const retryMs = 1_024;
/** Linux stops using a neighbour that has not answered for this much longer. */
const unansweredMs = 8_000;
const hopsMax = 40;

export interface Connection {
  readonly service: WatchedService;
  readonly sourcePort: number;
  /** The way from the node that has the conntrack entry to the Pod, and on from there if that Pod is the ingress. */
  readonly toPod: PodConnection;
  readonly toBackend?: PodConnection;
  /** When a node without the entry first had to reset it. */
  unknownSinceMs?: number;
}

export class Traffic {
  readonly pods: PodTraffic;
  /** The neighbour cache of {@link #lastHop}. */
  readonly #neighbours = new Map<string, { card: Card | undefined; askAtMs: number; failsAtMs?: number }>();
  /** The card from which requests enter the pool's subnet: the client's, or else the router's. */
  readonly #lastHop: Card;
  readonly #random: () => number;

  constructor(
    private readonly client: Host,
    private readonly router: Router,
    private readonly nodes: readonly Node[],
    endpoints: Endpoints,
    poolSubnet: number,
  ) {
    this.#random = client.lan.scheduler.randomFor("traffic");
    this.pods = new PodTraffic(nodes, endpoints, this.#random);
    this.#lastHop = client.cardIn(poolSubnet) ?? router.host.cardIn(poolSubnet);
    this.#lastHop.packetSockets.add((frame) => this.#learn(frame));
  }

  announcerOf(address: string): Card | undefined {
    const entry = this.#neighbours.getOrInsert(address, { card: undefined, askAtMs: 0 });
    if (performance.now() >= entry.askAtMs) {
      const { mac, plug, linkLocal, host } = this.#lastHop;
      const own = addressOfText(address.includes(":") ? linkLocal : plug.ipv4);
      host.lan.switchFrame(this.#lastHop, neighbourRequest(mac, own, addressOfText(address)));
      entry.askAtMs = performance.now() + retryMs;
      entry.failsAtMs ??= performance.now() + unansweredMs;
    }
    return entry.card;
  }

  /** Opens a connection. The result is undefined if its first packet or the reply is lost. */
  connect(service: WatchedService): Connection | undefined {
    const sourcePort = Math.floor(this.#random() * 65_536);
    const entry = this.#entryFor(service, sourcePort);
    const owner = entry && this.#ownerOfBucket(entry, service, sourcePort);
    const toPod = this.#connectToPod(owner, service);
    if (entry) this.#showToWatchers(service, sourcePort, tcpFlag.syn);
    if (!toPod) return undefined;
    this.#showToWatchers(service, sourcePort, tcpFlag.syn | tcpFlag.ack);
    if (!service.isIngress) return { service, sourcePort, toPod };
    const toBackend = this.pods.fromIngress(toPod.to);
    return toBackend && { service, sourcePort, toPod, toBackend };
  }

  /** Sends one segment of an open connection. */
  send(connection: Connection): Outcome {
    const outcome = this.#sendToOwner(connection);
    const { toPod, toBackend } = connection;
    if (!toBackend || outcome !== "answered") return outcome;
    return sendToPod(toPod) === "answered" ? sendToPod(toBackend) : "lost";
  }

  #sendToOwner(connection: Connection): Outcome {
    const { service, sourcePort, toPod, unknownSinceMs } = connection;
    const owner = toPod.from;
    if (toPod.to.stateOf(toPod.app) === "gone" || !owner.hasPower) return "reset";
    const segment = {
      address: service.address,
      port: 80,
      bucket: sourcePort % bucketCount,
      ttl: 64,
      isStray: unknownSinceMs !== undefined,
    };
    let at = this.#entryFor(service, sourcePort);
    for (let hops = 0; at?.hasPower && hops < hopsMax; hops++) {
      if (at === owner) {
        connection.unknownSinceMs &&= performance.now();
        this.#showToWatchers(service, sourcePort, tcpFlag.ack);
        return "answered";
      }
      const hop = passedOn(at, segment);
      if (hop === "dropped") break;
      if (!hop) {
        connection.unknownSinceMs ??= performance.now();
        return delaysReset(at, service.address, connection.unknownSinceMs) ? "lost" : "reset";
      }
      segment.ttl = hop.ttl;
      at = at.lan.cardWith(hop.gateway).host;
    }
    return "lost";
  }

  /** The card to which the network sends a flow. */
  entryCardOf({ address, protocol }: WatchedService, sourcePort: number): Card | undefined {
    if (protocol === "layer2") return this.announcerOf(address);
    const hops = this.router.nextHops(address).sort((a, b) => (a.name < b.name ? -1 : 1));
    return hops[sourcePort % hops.length]?.eth0;
  }

  /** Whether the router sends a share of the requests to a node with which it cannot exchange frames. */
  hasDeadPath({ address, protocol }: WatchedService): boolean {
    const { lan } = this.client;
    const isDead = ({ eth0 }: Host): boolean => {
      const gateway = this.router.host.cardIn(eth0.plug.subnet);
      return lan.switchedShare(gateway, eth0) * lan.switchedShare(eth0, gateway) === 0;
    };
    return protocol !== "layer2" && this.router.nextHops(address).some(isDead);
  }

  /** The card from which the client's packets reach a node's card. */
  lastHopTo({ plug }: Card): Card {
    return this.client.cardIn(plug.subnet) ?? this.router.host.cardIn(plug.subnet);
  }

  /** The node that handles a flow which arrives at `entry`. It stays with its `known` node if the rules forward it. */
  ownerOf(entry: Host, { address }: WatchedService, sourcePort: number, known: Host | undefined): Host {
    const segment = { address, port: 80, bucket: sourcePort % bucketCount, ttl: 64 };
    if (known === entry) return entry;
    const isKept = known?.hasPower && passedOn(entry, segment) && known.cardIn(this.#lastHop.plug.subnet);
    if (isKept) return known;
    const hop = passedOn(entry, { ...segment, isSyn: true });
    return hop ? entry.lan.cardWith(hop.gateway).host : entry;
  }

  /** Passes a client's SYN, or else a reply, to the speaker's sockets that watch the clients. */
  #showToWatchers(service: WatchedService, clientPort: number, flags: number): void {
    const card = this.entryCardOf(service, clientPort);
    if (!card?.clientWatchers.size) return;
    const clientAddress = service.address.includes(":") ? this.client.ipv6 : this.client.address;
    const client = { mac: this.lastHopTo(card).mac, address: clientAddress, port: clientPort };
    const server = { mac: card.mac, address: service.address, port: 80 };
    const [from, to] = flags === tcpFlag.syn ? [client, server] : [server, client];
    const [source, destination] = [from, to].map(({ address }) => addressToBytes(addressOfText(address)));
    const frame = encodeSegment({
      ...{ sourceMac: from.mac, destinationMac: to.mac, source, destination },
      ...{ sourcePort: from.port, destinationPort: to.port, sequence: 0, acknowledgment: 0, flags, hops: 64 },
    });
    for (const receive of card.clientWatchers) receive(frame);
  }

  /** The node that gets a packet, if its reply also finds the way back. */
  #entryFor(service: WatchedService, sourcePort: number): Host | undefined {
    const { lan } = this.client;
    const card = this.entryCardOf(service, sourcePort);
    if (!card || performance.now() > this.#neighbours.get(service.address)?.failsAtMs) return undefined;
    const isAnswered =
      service.protocol === "layer2"
        ? lan.frameMs(this.#lastHop, card) && lan.frameMs(card, this.#lastHop)
        : lan.transitMs(this.router.host, card.host) && lan.transitMs(card.host, this.client);
    return isAnswered ? card.host : undefined;
  }

  /** The node that handles a new connection. With `serve-from`, the first node may forward it, and the reply takes the direct way. */
  #ownerOfBucket(entry: Host, { address }: WatchedService, sourcePort: number): Host | undefined {
    const hop = passedOn(entry, {
      address,
      port: 80,
      bucket: sourcePort % bucketCount,
      ttl: 64,
      isSyn: true,
    });
    if (!hop) return entry;
    const { lan } = entry;
    const card = lan.cardWith(hop.gateway);
    const isAnswered = lan.frameMs(entry.cardIn(card.plug.subnet), card) && lan.frameMs(card, this.#lastHop);
    return isAnswered ? card.host : undefined;
  }

  /** The choice of a Pod is drawn even without an `owner`, so that a lost request does not shift the random numbers of later ones. */
  #connectToPod(
    owner: Host | undefined,
    { address, policy, isIngress }: WatchedService,
  ): PodConnection | undefined {
    const app = isIngress ? ingressApp : "web";
    if (owner && policy === "Cluster")
      return this.pods.throughProxy(owner, { address, port: 80, transport: "TCP", app });
    return this.pods.toOneOf(
      owner,
      this.nodes.filter(({ host }) => host === owner),
      app,
    );
  }

  #learn(frame: Uint8Array): void {
    const entry = this.#neighbours.get(claimedAddress(frame));
    if (!entry) return;
    const { lan } = this.client;
    const card = lan.announcedIn(frame)?.cardIn(this.#lastHop.plug.subnet);
    if (card !== entry.card)
      lan.scheduler.trace("client", `${claimedAddress(frame)} is at ${card?.host.name ?? "an unknown MAC"}`);
    Object.assign(entry, { card, askAtMs: performance.now() + neighbourMs, failsAtMs: undefined });
  }
}

function claimedAddress(frame: Uint8Array): string | undefined {
  const arp = decodeArp(frame);
  if (typeof arp !== "string") return ipv4Text(arp.senderAddress);
  const ndp = decodeNdp(frame);
  return ndp.type === ndpType.advertisement ? formatAddress(ndp.target) : undefined;
}
