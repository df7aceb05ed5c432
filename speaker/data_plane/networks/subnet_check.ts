import {
  type ArpBudgets,
  judgeLink,
  type LinkResult,
  Neighbour,
  neighbourRequest,
  readNeighbourFrame,
  unicastRequest,
} from "#core/l2/mod.ts";
import { type CardLoad, type CardLoads, isMuchHigher, isSimilarLoad, rateOf } from "#core/load/mod.ts";
import {
  formatAddress,
  type IpAddress,
  isLinkLocal,
  type Mac,
  type Prefix,
  parseAddress,
  parseAddresses,
  prefixContains,
  sameAddress,
} from "#core/net/mod.ts";
import type { NetworkPlan } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  cardSpeed,
  type DefaultRoute,
  neighbourEtherTypes,
  PacketSocket,
  sendFrame,
  unicastNeighbourFilter,
  waitingFrames,
} from "#io/mod.ts";
import type { UsableLink } from "../port_protocol.ts";
import { GatewayFrames } from "./gateway_frames.ts";

const gatewaysMax = 2;
const framesPerRead = 256;

interface Card {
  readonly link: UsableLink;
  readonly source: IpAddress;
  readonly socket: PacketSocket;
}

interface Target {
  readonly address: IpAddress;
  readonly neighbour: Neighbour;
  expectedMac?: Mac;
  askedAt: SteadyMs;
  /** The request for a neighbour that has answered. Other hosts of the subnet do not receive it. */
  unicast?: { readonly card: Card; readonly frame: Uint8Array };
  /** The other frames of a gateway that has answered. */
  frames?: GatewayFrames;
}

/** Sends the requests of the network check in one subnet, and reads the answers. Its sockets are read only at its own ticks. */
export class SubnetCheck {
  result: LinkResult = { link: "untested", gateway: "untested" };
  /** Whether more requests would tell nothing new. */
  isSteady = false;
  /** Whether an answer has arrived between the last two steps. */
  wasAnswered = false;
  dueAt: SteadyMs = -Infinity;
  readonly #cards: Card[] = [];
  #targets = new Map<string, Target>();
  /** The card's traffic at the last answer. */
  #rateAtAnswer = Infinity;

  constructor(
    public plan: NetworkPlan,
    private readonly subnet: Prefix,
    readonly links: readonly UsableLink[],
    private readonly budgets: ArpBudgets,
  ) {}

  /** Opens the sockets unless they are open. Throws if a card has gone meanwhile. */
  open(): void {
    if (this.#cards.length > 0) return;
    const { family } = this.subnet.address;
    for (const link of this.links) {
      const source = sourceOn(link, this.subnet);
      if (!source) continue;
      const filter = unicastNeighbourFilter(link.index, family, this.#addresses());
      this.#cards.push({
        link,
        source,
        socket: new PacketSocket(link.name, link.index, neighbourEtherTypes[family], filter),
      });
    }
  }

  /** Follows a change of the plan or of the default routes. A neighbour that stays keeps its history. */
  update(plan: NetworkPlan, routes: readonly DefaultRoute[]): void {
    this.plan = plan;
    const before = this.#targets;
    this.#targets = new Map();
    const add = (address: IpAddress | undefined, isGateway: boolean, expectedMac?: Mac): void => {
      if (!address) return;
      const text = formatAddress(address);
      const target = before.get(text) ?? { address, neighbour: new Neighbour(isGateway), askedAt: -Infinity };
      this.#targets.set(text, Object.assign(target, { expectedMac }));
    };
    for (const { address, mac } of plan.nodes) add(parseAddress(address), false, mac);
    for (const address of this.#gateways(routes)) add(address, true);
    if (new Set(before.keys()).symmetricDifference(this.#targets).size === 0) return;
    this.dueAt = -Infinity;
    for (const [text, { frames }] of before) if (!this.#targets.has(text)) frames?.close();
    for (const { socket, link } of this.#cards)
      socket.attach(unicastNeighbourFilter(link.index, this.subnet.address.family, this.#addresses()));
  }

  /** Judges the answers so far, and asks the neighbour that has waited longest. New neighbours are all asked at once. */
  step(loads: CardLoads, hasLostSyns: boolean, now: SteadyMs): void {
    const load = this.#loadOf(loads);
    this.wasAnswered = false;
    for (const card of this.#cards) this.#read(card);
    if (this.wasAnswered) this.#rateAtAnswer = rateOf(load);
    const targets = this.#cards.length > 0 ? [...this.#targets.values()] : [];
    const neighbours = targets.map(({ neighbour }) => neighbour);
    // Only traffic can fill the way to a gateway.
    for (const { neighbour, frames } of targets)
      if (frames?.hasHeard(load !== undefined && neighbour.lostInARow > 0)) neighbour.heard();
    const traffic = isMuchHigher(rateOf(load), this.#rateAtAnswer) ? "risen" : load ? "busy" : "quiet";
    const losesSyns = hasLostSyns && load !== undefined;
    const result = judgeLink(neighbours, this.result, traffic, losesSyns);
    this.result = { ...result, load, ...(result.link === "lossy" && this.#stateOfCard(loads)) };
    const isLosing = losesSyns || result.link === "lossy" || result.link === "doubtful";
    this.isSteady = !this.plan.staysInDoubt && !isLosing && neighbours.every(({ isSteady }) => isSteady);
    const isSpared = ({ neighbour, askedAt }: Target): boolean =>
      this.isSteady && neighbour.isGateway && now < askedAt + this.plan.gatewayEveryMs;
    const [first, ...others] = targets
      .filter((each) => !isSpared(each))
      .sort((a, b) => (a.askedAt < b.askedAt ? -1 : 1));
    if (first) this.#ask(first, now);
    for (const target of others) if (target.askedAt === -Infinity) this.#ask(target, now);
  }

  close(): void {
    for (const { socket } of this.#cards.splice(0)) socket.close();
    for (const target of this.#targets.values()) {
      target.unicast = undefined;
      target.frames?.close();
    }
  }

  #stateOfCard(loads: CardLoads): Pick<LinkResult, "speedBitsPerSecond" | "hasErrors"> {
    const [{ name } = { name: "" }] = this.links;
    // A driver may ask its hardware for the speed, so that is read only when the loss begins.
    const speedBitsPerSecond =
      this.result.link === "lossy" ? this.result.speedBitsPerSecond : cardSpeed(name);
    return { speedBitsPerSecond, hasErrors: loads.hasErrors(name) || undefined };
  }

  /** Keeps the last load unless it has changed much, because each new result wakes the main thread. */
  #loadOf(loads: CardLoads): CardLoad | undefined {
    const [load] = this.links.flatMap(({ name }) => loads.of(name) ?? []);
    const last = this.result.load;
    return load && last && isSimilarLoad(load, last) ? last : load;
  }

  #addresses(): IpAddress[] {
    return Array.from(this.#targets.values(), ({ address }) => address);
  }

  /** A card without an address in the subnet has no gateway there. */
  #gateways(routes: readonly DefaultRoute[]): IpAddress[] {
    const { subnet } = this;
    const own = this.links.filter(({ connected }) =>
      connected.some((each) => prefixContains(each, subnet.address)),
    );
    if (own.length === 0) return [];
    const defaults = routes
      .filter(({ device }) => own.some(({ name }) => name === device))
      .map(({ gateway }) => gateway);
    const isOfSubnet = (address: IpAddress): boolean =>
      address.family === subnet.address.family && (isLinkLocal(address) || prefixContains(subnet, address));
    const all = new Set([...this.plan.gateways, ...defaults]);
    return parseAddresses([...all])
      .filter(isOfSubnet)
      .slice(0, gatewaysMax);
  }

  #ask(target: Target, now: SteadyMs): void {
    // The neighbour may have another MAC now.
    if (target.neighbour.hasLost(1)) target.unicast = undefined;
    target.neighbour.asked();
    target.askedAt = now;
    if (target.unicast) this.#send(target.unicast.card, target.unicast.frame, now);
    else for (const card of this.#cards) this.#send(card, requestFor(card, target), now);
  }

  /** A failover may depend on the result, so a request never waits for the budget. The driver limits their rate. */
  #send({ link, source, socket }: Card, frame: Uint8Array, now: SteadyMs): void {
    this.budgets.of(link.mac, source.family)?.count(now);
    sendFrame(socket, frame);
  }

  #read(card: Card): void {
    for (const frame of waitingFrames(card.socket, framesPerRead)) {
      const answer = readNeighbourFrame(frame);
      if (!answer?.isAnswer) continue;
      const target = this.#targets.values().find(({ address }) => sameAddress(address, answer.address));
      if (!target || answer.mac !== (target.expectedMac ?? answer.mac)) continue;
      target.neighbour.answered();
      this.wasAnswered = true;
      if (target.neighbour.isGateway && target.frames?.mac !== answer.mac) {
        target.frames?.close();
        target.frames = new GatewayFrames(card.link, answer.mac);
      }
      target.unicast ??= { card, frame: unicastRequest(requestFor(card, target), answer.mac) };
    }
  }
}

function requestFor({ link, source }: Card, { address }: Target): Uint8Array {
  return neighbourRequest(link.mac, source, address);
}

/** A card without an IPv4 address in the subnet sends ARP probes, which change no neighbour's cache (RFC 5227 §2.1.1). */
function sourceOn({ addresses, linkLocal }: UsableLink, subnet: Prefix): IpAddress | undefined {
  if (subnet.address.family === "ipv6") return linkLocal === undefined ? undefined : parseAddress(linkLocal);
  return (
    parseAddresses(addresses).find((address) => prefixContains(subnet, address)) ?? parseAddress("0.0.0.0")
  );
}
