/*
 * Fills the simulated links. No packet of the load is sent: ten times a second, each flow is followed through the network, and adds
 * its rate to the cards on its way. A card that is offered more than its rate loses the same share of every other packet, as a
 * queue does that counts packets.
 */
import { type Load, linkBitsPerSecond } from "../../../lasting/site.ts";
import type { Card } from "../os/card.ts";
import type { Host, Lan } from "../os/lan.ts";
import type { Traffic } from "./traffic.ts";

const stepMs = 100;
const flowCount = 24;
const passagesMax = 3;
/** Many TCP connections keep a queue so full that it loses about a fifth of the packets. */
const tcpTimesLinkRate = 1.25;
/** The acknowledgments of TCP have this share of the data's bytes. */
const acknowledgedShare = 0.025;

type Direction = "received" | "sent";

/** One passage of a flow through a card. `counted` is set where the speaker's rules count the flow for its address. */
interface Passage {
  readonly card: Card;
  readonly direction: Direction;
  readonly isCounted?: boolean;
}

export class SimulatedLoad implements AsyncDisposable {
  readonly #timer = setInterval(() => this.#step(), stepMs);
  /** The node that has each flow's conntrack entry. */
  readonly #owners: (Host | undefined)[] = [];

  constructor(
    private readonly lan: Lan,
    private readonly traffic: Traffic,
    private readonly load: Load,
  ) {}

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    for (const card of this.lan.cards.values()) card.passing = { received: 1, sent: 1 };
  }

  get #linkRate(): number {
    return this.load.linkBitsPerSecond ?? linkBitsPerSecond;
  }

  #step(): void {
    const flows = Array.from({ length: flowCount }, (_, flow) => this.#passagesOf(flow));
    // What a card loses does not reach the next one, so the shares are found once for each card on the longest way.
    for (let pass = 0; pass < passagesMax; pass++) this.#limitRates(flows);
    for (const { card, direction, isCounted, passedBits } of this.#follow(flows)) {
      const bytes = Math.round((passedBits * stepMs) / 8_000);
      const back = direction === "received" ? "sent" : "received";
      this.#count(card, direction, bytes, isCounted);
      if (this.load.protocol === "tcp")
        this.#count(card, back, Math.round(bytes * acknowledgedShare), isCounted);
    }
  }

  #limitRates(flows: readonly Passage[][]): void {
    const offered = new Map<Card, Record<Direction, number>>();
    for (const { card, direction, offeredBits } of this.#follow(flows))
      offered.getOrInsert(card, { received: 0, sent: 0 })[direction] += offeredBits;
    const least = this.load.protocol === "tcp" ? 1 / tcpTimesLinkRate : 0;
    const shareOf = (bits = 0): number => Math.min(1, Math.max(least, this.#linkRate / bits));
    for (const card of this.lan.cards.values())
      card.passing = {
        received: shareOf(offered.get(card)?.received),
        sent: shareOf(offered.get(card)?.sent),
      };
  }

  /** Yields each passage with the bits per second that are offered to its card, and that get through. */
  *#follow(flows: readonly Passage[][]): Generator<Passage & { offeredBits: number; passedBits: number }> {
    const { timesLinkRate = tcpTimesLinkRate, links } = this.load;
    for (const passages of flows) {
      let offeredBits = (timesLinkRate * links * this.#linkRate) / flowCount;
      for (const { card, direction, isCounted } of passages) {
        const passedBits = offeredBits * card.passing[direction];
        yield { card, direction, isCounted, offeredBits, passedBits };
        offeredBits = passedBits;
      }
    }
  }

  #count(card: Card, direction: Direction, bytes: number, isCounted: boolean): void {
    card.bytes[direction] += bytes;
    if (isCounted)
      card.host.addressBytes.getOrInsert(this.load.service.address, { received: 0, sent: 0 })[direction] +=
        bytes;
  }

  /** TCP needs both directions to work. A UDP stream needs only its own. */
  #passagesOf(flow: number): Passage[] {
    const { service, direction, protocol } = this.load;
    const entry = service ? this.traffic.entryCardOf(service, flow) : this.lan.cards.get(this.load.card.ipv4);
    if (!entry) return [];
    const outside = this.traffic.lastHopTo(entry);
    const [isReceiving, isSending] = [this.lan.connects(outside, entry), this.lan.connects(entry, outside)];
    if (protocol === "tcp" ? !(isReceiving && isSending) : !(direction === "in" ? isReceiving : isSending))
      return [];
    if (!service) return [{ card: entry, direction: direction === "in" ? "received" : "sent" }];

    const owner = this.traffic.ownerOf(entry.host, service, flow, this.#owners[flow]);
    this.#owners[flow] = owner;
    const own = owner.cardIn(entry.plug.subnet) ?? entry;
    if (direction === "out") return [{ card: own, direction: "sent", isCounted: true }];
    // The rules of `serve-from` forward a packet before it is counted.
    const passages: Passage[] = [
      { card: entry, direction: "received", isCounted: own === entry || !service.isServedFromAll },
    ];
    if (own !== entry && this.lan.connects(entry, own))
      passages.push(
        { card: entry, direction: "sent" },
        { card: own, direction: "received", isCounted: true },
      );
    return passages;
  }
}
