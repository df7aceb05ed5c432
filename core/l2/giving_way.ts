/*
 * A node that reaches no other node elects itself for every address. But ARP and NDP may still work, as when a VPN's route
 * hides the LAN, and then two nodes answer. So it gives way where the MAC of a lost speaker answers for an address.
 *
 * That speaker may be alone too, and the two cannot talk. So each waits, asks for the address, and gives way only if the other
 * still answers. The more patient one keeps the address: a node that reaches its gateway, or else the one with the higher MAC.
 *
 * Afterwards the node asks each rival for one address at a time. If the rival falls silent, it probes for all of them, and takes
 * them back. The silence may be this node's own fault, such as a card that cannot send, so it goes on asking for one of them.
 */
import type { Mac } from "#core/net/mod.ts";
import { contestAfterMs, heavyLossDelayMs, type SteadyMs } from "#core/time/mod.ts";

export interface Isolation {
  /** The MACs of the speakers that this node cannot reach. */
  readonly macs: readonly Mac[];
  readonly reachesGateway: boolean;
  /** The failover delay. A rival must be silent for this much longer before its addresses are taken back. */
  readonly takeoverDelayMs: number;
}

export interface GivingWayUser<Address> {
  /** Sends an ordinary request. A probe would disturb the probes of other nodes. */
  ask(address: Address, now: SteadyMs): void;
  /** Whether a request for the address, and the frames that its answer may cause, fit into the budget now. */
  mayAsk(address: Address, now: SteadyMs): boolean;
  probe(address: Address, now: SteadyMs): void;
  announce(address: Address, now: SteadyMs): void;
}

/** The other node may need memberlist's verdicts before it knows that it is alone. */
const patienceMs = { reachesGateway: 10_000, higherMac: 500 } as const;
const answerWithinMs = 1_000;
const turnMs = 50;
const requestsPerTurn = 64;
const watchEveryMs = 250;
const retakenEveryMs = 1_000;
const unansweredMax = 3;

/** The addresses that are left to one MAC. The first is asked for. */
interface Watch<Address> {
  readonly addresses: Set<Address>;
  readonly since: SteadyMs;
  askAt: SteadyMs;
  unanswered: number;
  /** Whether an answer has come after a lost request. The rival's link may be full, so a short silence proves nothing. */
  isLossy: boolean;
}

export class GivingWay<Address> {
  #macs: ReadonlySet<Mac> = new Set();
  #reachesGateway = false;
  #takeoverDelayMs = 0;
  readonly #unasked = new Set<Address>();
  /** Both nodes answer. `dueAt` ends the patience, and then the wait for an answer. */
  readonly #contested = new Map<Address, { dueAt: SteadyMs; isAsked: boolean }>();
  readonly #watches = new Map<Mac, Watch<Address>>();
  /** This node has given way to them, and does not contest their addresses again. */
  readonly #winners = new Set<Mac>();
  /** The addresses whose rival has fallen silent. The first is asked for at `#retakenAskAt`. */
  readonly #retaken = new Set<Address>();
  #retakenAskAt: SteadyMs = -Infinity;
  #turnAt: SteadyMs = -Infinity;

  constructor(private readonly user: GivingWayUser<Address>) {}

  /** Undefined: the node is not alone. */
  set(isolation: Isolation | undefined, now: SteadyMs): void {
    this.#macs = new Set(isolation?.macs);
    this.#reachesGateway = isolation?.reachesGateway ?? false;
    this.#takeoverDelayMs = isolation?.takeoverDelayMs ?? 0;
    this.#contested.clear();
    if (isolation) return;
    this.#unasked.clear();
    this.#winners.clear();
    for (const mac of this.#watches.keys()) this.#endWatch(mac, "probe", now);
    this.#retaken.clear();
  }

  /** This node answers for the address. If it is alone, it looks whether another does. */
  answers(address: Address): void {
    if (this.#macs.size === 0) return;
    this.#stopAsking(address);
    this.#unasked.add(address);
  }

  /** Another host has claimed an address that this node answers for. True if this node gives way now. */
  contested(address: Address, mac: Mac, ownMac: Mac, now: SteadyMs): boolean {
    if (!this.#macs.has(mac)) return false;
    if (this.#retaken.delete(address)) {
      for (const each of this.#retaken) this.#unasked.add(each);
      this.#retaken.clear();
    }
    const waitMs =
      (this.#reachesGateway ? patienceMs.reachesGateway : 0) + (ownMac > mac ? patienceMs.higherMac : 0);
    if (!this.#contested.getOrInsert(address, { dueAt: now + waitMs, isAsked: false }).isAsked) return false;
    this.#winners.add(mac);
    this.#watch(address, mac, now);
    return true;
  }

  /** Another host has claimed an address, or probed for it, while this node is silent. True if it is left to that host. */
  occupied(address: Address, mac: Mac, isProbe: boolean, now: SteadyMs): boolean {
    if (!this.#macs.has(mac) || (isProbe && this.#reachesGateway)) return false;
    if (isProbe) this.#winners.add(mac);
    this.#watch(address, mac, now);
    return true;
  }

  /** Whether this node expects to give way to the MAC, so that a defence would only take the clients back for a moment. */
  isWeakerThan(mac: Mac): boolean {
    return this.#macs.has(mac) && !this.#reachesGateway;
  }

  /** The MAC that the address is left to. */
  rivalOf(address: Address): Mac | undefined {
    for (const [mac, { addresses }] of this.#watches) if (addresses.has(address)) return mac;
    return undefined;
  }

  /** Whether the address was left to a rival, which has fallen silent since. */
  isRetaken(address: Address): boolean {
    return this.#retaken.has(address);
  }

  forget(address: Address): void {
    this.#retaken.delete(address);
    this.#stopAsking(address);
  }

  #stopAsking(address: Address): void {
    this.#unasked.delete(address);
    this.#contested.delete(address);
    for (const { addresses } of this.#watches.values()) addresses.delete(address);
  }

  nextDeadline(): SteadyMs {
    if (this.#unasked.size + this.#contested.size + this.#watches.size > 0) return this.#turnAt;
    return this.#retaken.size > 0 ? this.#retakenAskAt : Infinity;
  }

  tick(now: SteadyMs): void {
    if (this.nextDeadline() > now) return;
    this.#turnAt = now + turnMs;
    const [retaken] = this.#retaken;
    if (retaken !== undefined && now >= this.#retakenAskAt) {
      this.#retakenAskAt = now + retakenEveryMs;
      this.#unasked.add(retaken);
    }
    for (const address of this.#dueRequests(now).take(requestsPerTurn)) this.user.ask(address, now);
    for (const [mac, watch] of this.#watches) if (watch.askAt <= now) this.#check(mac, watch, now);
  }

  *#dueRequests(now: SteadyMs): Generator<Address> {
    for (const [address, { dueAt, isAsked }] of this.#contested) {
      if (dueAt > now) continue;
      if (isAsked) {
        // The rival has given way, or the request was lost.
        this.answers(address);
        continue;
      }
      if (!this.user.mayAsk(address, now)) continue;
      this.#contested.set(address, { dueAt: now + answerWithinMs, isAsked: true });
      yield address;
    }
    for (const address of this.#unasked) {
      if (!this.user.mayAsk(address, now)) continue;
      this.#unasked.delete(address);
      yield address;
    }
  }

  #watch(address: Address, mac: Mac, now: SteadyMs): void {
    const watch = this.#watches.getOrInsertComputed(mac, () => ({
      addresses: new Set(),
      since: now,
      askAt: now + watchEveryMs,
      unanswered: 0,
      isLossy: false,
    }));
    const [asked] = watch.addresses;
    if (asked === address) {
      watch.isLossy ||= watch.unanswered > 1;
      watch.unanswered = 0;
    }
    this.forget(address);
    watch.addresses.add(address);
  }

  #check(mac: Mac, watch: Watch<Address>, now: SteadyMs): void {
    const [first] = watch.addresses;
    if (first !== undefined && !this.user.mayAsk(first, now)) return;
    // After a restart or a pause, the working node finds that the other one has its addresses.
    const mayContest = this.#reachesGateway && !this.#winners.has(mac) && now >= watch.since + contestAfterMs;
    watch.askAt = now + watchEveryMs;
    const delayMs = Math.max(this.#takeoverDelayMs, watch.isLossy ? heavyLossDelayMs : 0);
    const isSilent = watch.unanswered++ >= unansweredMax + delayMs / watchEveryMs;
    if (first === undefined || isSilent) this.#endWatch(mac, "probe", now);
    else if (mayContest) this.#endWatch(mac, "announce", now);
    else this.user.ask(first, now);
  }

  #endWatch(mac: Mac, next: "probe" | "announce", now: SteadyMs): void {
    const addresses = this.#watches.get(mac)?.addresses ?? [];
    this.#watches.delete(mac);
    this.#retakenAskAt = now + retakenEveryMs;
    for (const address of addresses) {
      if (next === "probe") this.#retaken.add(address);
      this.user[next](address, now);
    }
  }
}
