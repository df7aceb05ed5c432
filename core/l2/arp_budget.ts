/*
 * Keeps the ARP frames of one interface below the limit of a switch with dynamic ARP inspection, which shuts a port down at more
 * than 15 frames in a second.
 *
 * The problem. Probes, announcements, refreshes and checks have schedules of their own. Each stays below the limit, but together they
 * do not. One queue for all would delay a failover behind the refreshes.
 *
 * The method. Every frame is counted. Those on which a failover depends are sent at once. Any other waits until the frames of the
 * last second are below the ceiling of its kind. A low ceiling leaves room for more urgent frames, so no queue is needed.
 *
 * An example. The checks have sent 3 frames, and the node takes 6 addresses over. Their 6 first frames go out at once, and so do 2 of
 * their second frames, which makes 11. The other 4 follow when the checks' frames are a second old, and the repetitions come later.
 *
 * MetalLB sends two frames for each address that arrives on a node, so it exceeds the limit with eight addresses. Such a port cannot
 * have the limit, and the budget is suspended for as long as those addresses need.
 */
import type { Family, Mac } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

const switchLimit = 15;
/** A little more than a second, because a frame leaves some time after the clock was read. */
const windowMs = 1_050;

/**
 * The number of frames in the window up to which each kind may be sent. The rest of the limit is for frames that come unforeseen: the
 * requests of the network check, and the kernel's answers to those of other nodes. Two nodes that ask can cause four answers in one second.
 */
const ceilings = {
  /** Answers another node's delivery check. An answer cannot wait, so it is left out. The check then has no result, and is repeated. */
  checkAnswer: 11,
  /** Takes the clients back from another host that has announced this node's address. */
  defence: 11,
  /** Tells the network or the gateway of an address that has just arrived, or lets the delivery check have a result. */
  announcement: 11,
  /** Asks whether a host has an address. */
  question: 10,
  /** Repeats an earlier frame. It leaves room for the first frames of a failover of seven addresses. */
  repetition: 8,
} as const;
export type ArpKind = keyof typeof ceilings;

/** Answers to clients take at most this much of the budget, so that clients cannot keep an address from being announced. */
const clientShare = 4;

/** This many addresses make MetalLB exceed the limit, if they arrive so close together that its repetitions overlap. */
const crowd = { size: Math.floor(switchLimit / 2) + 1, withinMs: 4_000 };
/** A crowd needs the time of its bursts, and for each address that of two requests to the gateway (gateway_requests.ts). */
const suspendedMs = { atLeast: 6_000, perAddress: 20 };

/** The times of the last frames. It allocates nothing, because it runs for every answer. */
class RecentFrames {
  readonly #times = new Float64Array(switchLimit + 1).fill(-Infinity);
  #next = 0;

  add(now: SteadyMs): void {
    this.#times[this.#next] = now;
    this.#next = (this.#next + 1) % this.#times.length;
  }

  /** When at most `count` frames are left in the window. */
  atMostAt(count: number): SteadyMs {
    return count < 0 ? Infinity : (this.#times.at(this.#next - count - 1) as number) + windowMs;
  }
}

export class ArpBudget {
  readonly #all = new RecentFrames();
  readonly #own = new RecentFrames();
  readonly #requests = new RecentFrames();
  /** The last addresses that have arrived, the oldest first. */
  readonly #arrivals = new Map<string, SteadyMs>();
  #suspendedUntil: SteadyMs = -Infinity;
  #reservedUntil: SteadyMs = -Infinity;

  /** Counts a frame that has been sent, other than an answer to a client. */
  count(now: SteadyMs): void {
    this.#all.add(now);
    this.#own.add(now);
  }

  countClientAnswer(now: SteadyMs): void {
    this.#all.add(now);
  }

  /** Counts a request that MetalLB would answer. */
  countRequest(now: SteadyMs): void {
    this.#requests.add(now);
  }

  /** Notes an address that MetalLB would announce now. */
  arrived(address: string, now: SteadyMs): void {
    this.#arrivals.delete(address);
    this.#arrivals.set(address, now);
    for (const [oldest, at] of this.#arrivals) {
      if (this.#arrivals.size <= crowd.size && now - at < crowd.withinMs) break;
      this.#arrivals.delete(oldest);
    }
    if (this.#arrivals.size < crowd.size) return;
    this.#suspendedUntil = Math.max(this.#suspendedUntil, now + suspendedMs.atLeast) + suspendedMs.perAddress;
  }

  /** Lets only defences be sent for one window. Clients fail until a defence is sent, and the checks are busiest during a fault. */
  reserveForDefence(now: SteadyMs): void {
    this.#reservedUntil = now + windowMs;
  }

  /** When this many frames may be sent, unless others are sent before. It is Infinity if they are too many for one window. */
  roomAt(kind: ArpKind, frames: number, now: SteadyMs): SteadyMs {
    // The port has no limit if MetalLB's answers alone would exceed it.
    if (now < this.#suspendedUntil || now < this.#requests.atMostAt(switchLimit)) return now;
    const others = ceilings[kind] - frames;
    const at = Math.min(this.#all.atMostAt(others), this.#own.atMostAt(others - clientShare));
    return kind === "defence" ? at : Math.max(at, this.#reservedUntil);
  }

  hasRoom(kind: ArpKind, frames: number, now: SteadyMs): boolean {
    return this.roomAt(kind, frames, now) <= now;
  }
}

/** The budgets of all interfaces. The VLANs of a card have its MAC and its switch port, so they share one. */
export class ArpBudgets {
  readonly #byMac = new Map<Mac, ArpBudget>();

  /** NDP has no budget. */
  of(mac: Mac, family: Family): ArpBudget | undefined {
    return family === "ipv4" ? this.#byMac.getOrInsertComputed(mac, newBudget) : undefined;
  }

  /** Forgets the interfaces that are gone. */
  keepOnly(macs: readonly Mac[]): void {
    for (const mac of this.#byMac.keys()) if (!macs.includes(mac)) this.#byMac.delete(mac);
  }
}

function newBudget(): ArpBudget {
  return new ArpBudget();
}
