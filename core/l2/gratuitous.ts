import { broadcastMac } from "#core/net/mod.ts";
import { Queue, type Queued } from "#core/queue/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { arpOffsets, arpOperation } from "./arp.ts";
import { arpRequest } from "./probe_frames.ts";

/** An announcement is a request and a reply, as MetalLB sends them: hosts differ in which they accept. */
export const gratuitousOperations: readonly number[] = [arpOperation.request, arpOperation.reply];

const template = arpRequest(broadcastMac, 0, 0, broadcastMac);

/** Writes a gratuitous ARP frame and returns `into`. Allocates nothing, as a takeover sends thousands. */
export function writeGratuitous(
  operation: number,
  mac: Uint8Array,
  address: Uint8Array,
  into: Uint8Array,
  announced: Uint8Array = mac,
): Uint8Array {
  into.set(template);
  into[arpOffsets.operation + 1] = operation;
  into.set(mac, arpOffsets.source);
  into.set(announced, arpOffsets.senderMac);
  into.set(address, arpOffsets.senderAddress);
  into.set(address, arpOffsets.targetAddress);
  return into;
}

export interface GratuitousTiming {
  burstIntervalMs: number;
  /** Length of the burst; frames that would be later are not sent. */
  burstMs: number;
  /** Interval after the burst, so that switch tables do not age out. Infinity: never. */
  refreshIntervalMs: number;
  /** For clients' caches, which may take only the request or only the reply. Either one is enough for a switch. */
  refreshesBothFrames?: boolean;
}

/** MetalLB's burst (at once, then every 1.1 s for 5 s), and a refresh each minute. */
export const defaultGratuitousTiming: GratuitousTiming = {
  burstIntervalMs: 1_100,
  burstMs: 5_000,
  refreshIntervalMs: 60_000,
};

/**
 * Repetitions pause after this many addresses; first announcements never do. A thread that sends thousands in a row uses
 * up its share of the CPU, and requests then wait for its next one.
 */
const repeatsAtOnce = 16;
const repeatPauseMs = 1;
/** A refresh takes along those that are due within this share of the interval, which saves a wake-up for each. */
const refreshEarlyShare = 1 / 12;
/**
 * Every host on the network receives each frame, and switches drop ARP above a rate. So while more addresses than this are
 * in their burst, those that had no announcer before repeat one frame at a time.
 */
const fullBurstsMax = 100;

interface Entry<Address> extends Queued<Entry<Address>> {
  readonly address: Address;
  dueAt: SteadyMs;
  burstEndsAt: SteadyMs;
  readonly isUnused: boolean;
  singleFrames: number;
}

/**
 * Schedules the announcements of each address on one interface. All waits of a kind are equally long, so three queues
 * in insertion order are also ordered by time, and every operation has constant cost.
 */
export class GratuitousSchedule<Address> {
  readonly #entries = new Map<Address, Entry<Address>>();
  readonly #fresh = new Queue<Entry<Address>>();
  readonly #burst = new Queue<Entry<Address>>();
  readonly #refresh = new Queue<Entry<Address>>();
  /** Cached, because it is read after each answered frame. */
  #nextDeadline: SteadyMs = Infinity;
  #pausedUntil: SteadyMs = -Infinity;
  /** The last round of refreshes: when it began, and the latest due time that it covers. */
  #round = { at: -Infinity, until: -Infinity };

  constructor(private readonly timing: GratuitousTiming = defaultGratuitousTiming) {}

  /** Starts a burst, or restarts the current one. `isUnused`: the address had no announcer before. */
  start(address: Address, now: SteadyMs, isUnused = false): void {
    this.#remove(address);
    const burstEndsAt = now + this.timing.burstMs;
    const entry = {
      address,
      dueAt: now,
      burstEndsAt,
      isUnused,
      singleFrames: 0,
      queue: undefined,
      previous: undefined,
      next: undefined,
    };
    this.#entries.set(address, entry);
    this.#fresh.push(entry);
    this.#nextDeadline = this.#earliest();
  }

  /** True if more frames of its burst follow. */
  isInBurst(address: Address): boolean {
    const queue = this.#entries.get(address)?.queue;
    return queue === this.#fresh || queue === this.#burst;
  }

  /** How often the address was due for one frame in place of all of an announcement; 0 while it gets all. */
  singleFramesOf(address: Address): number {
    return this.#entries.get(address)?.singleFrames ?? 0;
  }

  stop(address: Address): void {
    this.#remove(address);
    this.#nextDeadline = this.#earliest();
  }

  /** Infinity when nothing is to be announced. */
  nextDeadline(): SteadyMs {
    return this.#nextDeadline;
  }

  /** Takes at most `max` due addresses, takeovers first, and schedules the next frames of each. */
  takeDue(now: SteadyMs, max: number): Address[] {
    const due: Address[] = [];
    const take = (queue: Queue<Entry<Address>>, upTo: number, dueBy = now) => {
      for (let entry = queue.first; entry && entry.dueAt <= dueBy && due.length < upTo; entry = queue.first) {
        due.push(entry.address);
        this.#again(entry, now);
      }
    };
    take(this.#fresh, max);
    const pauseAt = due.length + repeatsAtOnce;
    if (firstDue(this.#refresh) <= now)
      this.#round = { at: now, until: now + this.timing.refreshIntervalMs * refreshEarlyShare };
    if (now >= this.#pausedUntil) {
      take(this.#burst, Math.min(max, pauseAt));
      take(this.#refresh, Math.min(max, pauseAt), this.#round.until);
    }
    if (due.length === pauseAt) this.#pausedUntil = now + repeatPauseMs;
    this.#nextDeadline = this.#earliest();
    return due;
  }

  #again(entry: Entry<Address>, now: SteadyMs): void {
    const { burstIntervalMs, refreshIntervalMs } = this.timing;
    const isCrowded = entry.isUnused && entry.queue === this.#burst && this.#burst.size > fullBurstsMax;
    const isRefresh = entry.queue === this.#refresh;
    if (isRefresh && this.timing.refreshesBothFrames) entry.singleFrames = 0;
    else if (isCrowded || entry.singleFrames > 0 || isRefresh) entry.singleFrames++;
    // Time that it waited for other addresses does not shorten its burst.
    if (entry.dueAt < this.#pausedUntil) entry.burstEndsAt += this.#pausedUntil - entry.dueAt;
    const isInBurst = now + burstIntervalMs <= entry.burstEndsAt;
    entry.dueAt = now + (isInBurst ? burstIntervalMs : refreshIntervalMs);
    (isInBurst ? this.#burst : this.#refresh).push(entry);
  }

  #remove(address: Address): void {
    const entry = this.#entries.get(address);
    if (entry) Queue.remove(entry);
    this.#entries.delete(address);
  }

  #earliest(): number {
    const refreshAt = firstDue(this.#refresh);
    const repeatAt = Math.min(
      firstDue(this.#burst),
      refreshAt <= this.#round.until ? this.#round.at : refreshAt,
    );
    return Math.min(firstDue(this.#fresh), Math.max(repeatAt, this.#pausedUntil));
  }
}

function firstDue<Address>(queue: Queue<Entry<Address>>): number {
  return queue.first?.dueAt ?? Infinity;
}
