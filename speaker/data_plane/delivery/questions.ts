import { replyWithinMs, type Tally, type Target } from "#core/delivery/mod.ts";
import { checkRequest, isCheckRequest, readNeighbourFrame, solicitedNodeGroup } from "#core/l2/mod.ts";
import { addressToBytes, type Family, type IpAddress, parseAddress } from "#core/net/mod.ts";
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
const requests = 3;

interface Listener extends Source {
  readonly link: UsableLink;
  readonly family: Family;
  readonly socket: PacketSocket;
  readonly groups: Ipv6Groups;
}

interface Question {
  readonly target: Target;
  readonly address: IpAddress;
  readonly frame: Uint8Array;
  readonly listener: Listener;
  readonly tally: Tally;
  nextAt: SteadyMs;
  done(now: SteadyMs): void;
}

/**
 * Sends the ARP and NDP requests of the delivery check, which test whether another node answers for an address, and counts
 * the replies. A socket is opened for its first request, and its filter passes nothing while no request is open.
 */
export class Questions {
  listeners: readonly Listener[] = [];
  readonly #open = new Set<Question>();
  #links: readonly UsableLink[] = [];

  constructor(
    private readonly problems: Problems,
    private readonly socketsChanged: () => void,
  ) {}

  /** Sets the usable interfaces. The requests on an interface that has gone get no result. */
  setLinks(links: readonly UsableLink[]): void {
    this.#links = links;
    const gone = this.listeners.filter(({ link }) => !links.some(({ index }) => index === link.index));
    for (const each of gone.flatMap(({ socket, groups }) => [socket, groups])) each.close();
    for (const question of this.#open) if (gone.includes(question.listener)) this.#open.delete(question);
    this.listeners = this.listeners.filter((each) => !gone.includes(each));
  }

  /** Asks for each destination's address. Calls `reply` once all requests have been answered or have timed out. */
  ask(targets: readonly Target[], now: SteadyMs, reply: (tallies: Tally[], now: SteadyMs) => void): void {
    let open = 1;
    const done = (at: SteadyMs): void => (--open === 0 ? reply(tallies, at) : undefined);
    const tallies = targets.map((target) => {
      const tally = { sent: 0, answered: 0, refused: 0, elsewhere: 0 };
      const link = this.#links.find(({ name }) => name === target.from);
      const address = parseAddress(target.address);
      const from = link && address && sourceOn(link, address);
      if (!from || this.#open.size >= openMax) return tally;
      this.#guarded(now, () => {
        const listener = this.#listenerOn(link, address.family);
        this.#listen(listener, [address]);
        this.#open.add({
          target,
          address,
          frame: checkRequest(link.mac, from, address),
          listener,
          tally,
          nextAt: now,
          done,
        });
        open++;
      });
      return tally;
    });
    done(now);
  }

  nextDeadline(): SteadyMs {
    let at = Infinity;
    for (const { nextAt } of this.#open) at = Math.min(at, nextAt);
    return at;
  }

  tick(now: SteadyMs): void {
    for (const question of this.#open) {
      const { listener, tally, frame, nextAt } = question;
      if (nextAt > now) continue;
      if (tally.sent === requests) {
        this.#end(question, now);
        continue;
      }
      if (++tally.sent === 2) this.#changeGroup(question, "add", now);
      sendFrame(listener.socket, frame);
      question.nextAt = now + replyWithinMs / requests;
    }
  }

  #serve(listener: Listener, now: SteadyMs): void {
    for (const frame of waitingFrames(listener.socket, openMax)) {
      const { address, mac = "", isAnswer } = readNeighbourFrame(frame) ?? {};
      // A gratuitous answer does not show that a request arrives.
      const isGratuitous = ((frame[0] ?? 0) & 1) === 1;
      for (const question of mac === listener.link.mac ? [] : this.#open) {
        const { tally, target } = question;
        if (question.listener !== listener || question.address.value !== address?.value) continue;
        if (!isAnswer && isCheckRequest(frame)) tally.hasHeard = true;
        if (isAnswer && !isGratuitous) tally[target.macs.includes(mac) ? "answered" : "elsewhere"] = 1;
        if (tally.answered > 0) this.#end(question, now);
      }
    }
  }

  #end(question: Question, now: SteadyMs): void {
    this.#open.delete(question);
    if (question.tally.sent >= 2) this.#changeGroup(question, "drop", now);
    this.#guarded(now, () => this.#listen(question.listener, []));
    question.done(now);
  }

  /** Only the members of an address's multicast group receive its solicitations. Most requests end before that matters. */
  #changeGroup({ address, listener: { groups } }: Question, change: "add" | "drop", now: SteadyMs): void {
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
      fd: socket.fd,
      serve: (now) => this.#serve(listener, now),
    };
    this.listeners = [...this.listeners, listener];
    this.socketsChanged();
    return listener;
  }

  #listen(listener: Listener, more: readonly IpAddress[]): void {
    const { socket, family, link } = listener;
    const all = [...this.#open]
      .flatMap((each) => (each.listener === listener ? each.address : []))
      .concat(more);
    socket.attach(neighbourFilter(link.index, family, all));
  }

  #guarded(now: SteadyMs, work: () => void): void {
    this.problems.attempt(now, work, "Cannot check other nodes");
  }
}
