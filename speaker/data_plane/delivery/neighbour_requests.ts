import {
  type Destination,
  type OtherHosts,
  OtherHostWatch,
  otherHostsWithinMs,
  type ReplyCounts,
  replyWithinMs,
} from "#core/delivery/mod.ts";
import {
  type ArpBudget,
  type ArpBudgets,
  checkRequest,
  isCheckRequest,
  readNeighbourFrame,
  solicitedNodeGroup,
} from "#core/l2/mod.ts";
import {
  addressToBytes,
  type Family,
  type IpAddress,
  type Mac,
  parseAddress,
  parseAddresses,
} from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  arpFilter,
  Ipv6Groups,
  neighbourEtherTypes,
  neighbourFilter,
  PacketSocket,
  sendFrame,
  waitingFrames,
} from "#io/mod.ts";
import type { Source } from "../loop.ts";
import type { UsableLink } from "../port_protocol.ts";
import type { Problems } from "../problems.ts";
import { sourceOn } from "./sockets.ts";

/** The limit of open requests, and of frames that are read in one turn. */
const openMax = 64;
/** Each request is sent three times, because the other node may not have been listening yet. */
const sendsPerRequest = 3;
/** If the interface's budget is short, only this one of them is sent. Both nodes listen by then, and its answer still comes in time. */
const essentialSend = 2;

interface Listener extends Source {
  readonly link: UsableLink;
  readonly family: Family;
  readonly socket: PacketSocket;
  readonly groups: Ipv6Groups;
  readonly budget: ArpBudget | undefined;
  /** The addresses whose frames pass the socket's filter. */
  passing: ReadonlySet<IpAddress["value"]>;
}

interface OpenRequest {
  readonly destination: Destination;
  readonly address: IpAddress;
  readonly frame: Uint8Array;
  readonly listener: Listener;
  readonly counts: ReplyCounts;
  /** How often the request has been due. */
  turns: number;
  /** The budget has kept the request from having a result. It is reported as not sent, which counts against no node. */
  isVoid?: true;
  nextAt: SteadyMs;
  done(now: SteadyMs): void;
}

/** Tells the node that has asked for a request which other hosts have answered it. */
export type TellOtherHosts = (hosts: OtherHosts, now: SteadyMs) => void;

/** A request whose answers from other hosts are still collected. It lasts longer than the {@link OpenRequest}. */
interface WatchedRequest {
  readonly address: IpAddress;
  readonly listener: Listener;
  readonly watch: OtherHostWatch;
  readonly endsAt: SteadyMs;
  readonly tell: TellOtherHosts;
}

/**
 * Sends the ARP and NDP requests of the delivery check, which test whether another node answers for an address, and counts
 * the replies. A socket is opened for its first request, and its filter passes nothing while no answer is awaited.
 */
export class NeighbourRequests {
  listeners: readonly Listener[] = [];
  readonly #open = new Set<OpenRequest>();
  readonly #watched = new Set<WatchedRequest>();
  #links: readonly UsableLink[] = [];

  constructor(
    private readonly problems: Problems,
    private readonly budgets: ArpBudgets,
    private readonly socketsChanged: () => void,
  ) {}

  /** Sets the usable interfaces. The requests on an interface that has gone get no result. */
  setLinks(links: readonly UsableLink[]): void {
    this.#links = links;
    const gone = this.listeners.filter(({ link }) => !links.some(({ index }) => index === link.index));
    for (const each of gone.flatMap(({ socket, groups }) => [socket, groups])) each.close();
    for (const request of this.#open) if (gone.includes(request.listener)) this.#open.delete(request);
    for (const request of this.#watched) if (gone.includes(request.listener)) this.#watched.delete(request);
    this.listeners = this.listeners.filter((each) => !gone.includes(each));
  }

  /** Asks for each destination's address. Calls `reply` once all requests have been answered or have timed out. */
  ask(
    destinations: readonly Destination[],
    now: SteadyMs,
    reply: (replies: ReplyCounts[], now: SteadyMs) => void,
    tell?: TellOtherHosts,
  ): void {
    let open = 1;
    const done = (at: SteadyMs): void => (--open === 0 ? reply(replies, at) : undefined);
    const asked = parseAddresses(destinations.map(({ address }) => address));
    const replies = destinations.map((destination) => {
      const counts = { sent: 0, answered: 0, refused: 0, elsewhere: 0 };
      const link = this.#links.find(({ name }) => name === destination.from);
      const address = parseAddress(destination.address);
      const from = link && address && sourceOn(link, address);
      if (!from || this.#open.size >= openMax) return counts;
      this.#guarded(now, () => {
        const listener = this.#listenerOn(link, address.family);
        this.#listen(listener, asked);
        this.#open.add({
          destination,
          address,
          frame: checkRequest(link.mac, from, address),
          listener,
          counts,
          turns: 0,
          nextAt: now,
          done,
        });
        open++;
        if (!tell || this.#watched.size >= openMax) return;
        const watch = new OtherHostWatch(destination);
        this.#watched.add({ address, listener, watch, endsAt: now + otherHostsWithinMs, tell });
      });
      return counts;
    });
    done(now);
  }

  nextDeadline(): SteadyMs {
    let at = Infinity;
    for (const { nextAt } of this.#open) at = Math.min(at, nextAt);
    for (const { endsAt } of this.#watched) at = Math.min(at, endsAt);
    return at;
  }

  tick(now: SteadyMs): void {
    for (const request of this.#open) {
      if (request.nextAt > now) continue;
      if (request.turns === sendsPerRequest) this.#end(request, now);
      else this.#send(request, now);
    }
    for (const request of this.#watched) if (request.endsAt <= now) this.#endWatch(request, now);
  }

  #send(request: OpenRequest, now: SteadyMs): void {
    const { listener, counts, frame } = request;
    const { budget, socket } = listener;
    request.nextAt = now + replyWithinMs / sendsPerRequest;
    if (++request.turns === 2) this.#changeGroup(request, "add", now);
    const isEssential = request.turns === essentialSend;
    if (budget?.hasRoom(isEssential ? "announcement" : "repetition", 1, now) ?? true) {
      counts.sent++;
      budget?.count(now);
      sendFrame(socket, frame);
    } else if (isEssential) request.isVoid = true;
  }

  #serve(listener: Listener, now: SteadyMs): void {
    for (const frame of waitingFrames(listener.socket, openMax)) {
      const { address, mac = "", isAnswer } = readNeighbourFrame(frame) ?? {};
      // A gratuitous answer does not show that a request arrives.
      const isGratuitous = ((frame[0] ?? 0) & 1) === 1;
      for (const request of mac === listener.link.mac ? [] : this.#open) {
        const { counts, destination } = request;
        if (request.listener !== listener || request.address.value !== address?.value) continue;
        if (!isAnswer && isCheckRequest(frame)) counts.hasHeard = true;
        if (isAnswer && !isGratuitous) counts[destination.macs.includes(mac) ? "answered" : "elsewhere"] = 1;
        // This node's responder may have left that request unanswered, which is no fault (core/l2/arp_budget.ts).
        const isOwn = destination.macs.length === 0;
        if (isOwn && !isAnswer && listener.budget?.hasRoom("checkAnswer", 1, now) === false)
          request.isVoid = true;
        if (counts.answered > 0) this.#end(request, now);
      }
      if (address && isAnswer && !isGratuitous) this.#noteAnswer(listener, address, mac, now);
    }
  }

  #noteAnswer(listener: Listener, address: IpAddress, mac: Mac, now: SteadyMs): void {
    for (const request of this.#watched) {
      if (request.listener !== listener || request.address.value !== address.value) continue;
      const hosts = request.watch.answered(mac);
      if (hosts) request.tell(hosts, now);
    }
  }

  #endWatch(request: WatchedRequest, now: SteadyMs): void {
    this.#watched.delete(request);
    this.#guarded(now, () => this.#listen(request.listener, []));
    const hosts = request.watch.ended();
    if (hosts) request.tell(hosts, now);
  }

  #end(request: OpenRequest, now: SteadyMs): void {
    this.#open.delete(request);
    if (request.isVoid) request.counts.sent = 0;
    if (request.turns >= 2) this.#changeGroup(request, "drop", now);
    this.#guarded(now, () => this.#listen(request.listener, []));
    request.done(now);
  }

  /** Only the members of an address's multicast group receive its solicitations. Most requests end before that matters. */
  #changeGroup({ address, listener: { groups } }: OpenRequest, change: "add" | "drop", now: SteadyMs): void {
    if (address.family === "ipv4") return;
    groups[change](solicitedNodeGroup(addressToBytes(address)));
    this.#guarded(now, () => groups.advance(openMax));
  }

  #listenerOn(link: UsableLink, family: Family): Listener {
    const { name, index } = link;
    const known = this.listeners.find((each) => each.link.index === index && each.family === family);
    if (known) return known;
    const socket = new PacketSocket(name, index, neighbourEtherTypes[family], arpFilter(index, []));
    const groups = new Ipv6Groups(name, index);
    const listener: Listener = {
      link,
      family,
      socket,
      groups,
      budget: this.budgets.of(link.mac, family),
      passing: new Set(),
      fd: socket.fd,
      serve: (now) => this.#serve(listener, now),
    };
    this.listeners = [...this.listeners, listener];
    this.socketsChanged();
    return listener;
  }

  /** The kernel compiles each filter anew, so it is replaced only for a further address, and when the last request has ended. */
  #listen(listener: Listener, more: readonly IpAddress[]): void {
    const { socket, family, link, passing } = listener;
    const all = [...this.#open, ...this.#watched]
      .flatMap((each) => (each.listener === listener ? each.address : []))
      .concat(more.filter((address) => address.family === family));
    const wanted = new Set(all.map(({ value }) => value));
    if (wanted.size > 0 ? wanted.isSubsetOf(passing) : passing.size === 0) return;
    socket.attach(neighbourFilter(link.index, family, all));
    listener.passing = wanted;
  }

  #guarded(now: SteadyMs, work: () => void): void {
    this.problems.attempt(now, work, "Cannot check other nodes");
  }
}
