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
/**
 * Refreshes are not urgent, and a switch with ARP inspection shuts a port down at 15 frames a second. They are therefore sent at
 * multiples of this time, for one address each, or for as few as it takes to refresh all within the interval.
 */
const refreshStepMs = 500;
/** A shorter interval than the default has shorter steps, so that it is kept as exactly. */
const refreshStepsMin = 120;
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
  /** The time of the latest refresh in the queue, before it was rounded to a step. */
  #lastRefreshAt: SteadyMs = -Infinity;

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
    const take = (queue: Queue<Entry<Address>>, upTo: number) => {
      for (let entry = queue.first; entry && entry.dueAt <= now && due.length < upTo; entry = queue.first) {
        due.push(entry.address);
        this.#again(entry, now);
      }
    };
    take(this.#fresh, max);
    const pauseAt = due.length + repeatsAtOnce;
    if (now >= this.#pausedUntil) {
      take(this.#burst, Math.min(max, pauseAt));
      take(this.#refresh, Math.min(max, pauseAt));
    }
    if (due.length === pauseAt) this.#pausedUntil = now + repeatPauseMs;
    this.#nextDeadline = this.#earliest();
    return due;
  }

  #again(entry: Entry<Address>, now: SteadyMs): void {
    const { burstIntervalMs } = this.timing;
    const isCrowded = entry.isUnused && entry.queue === this.#burst && this.#burst.size > fullBurstsMax;
    const isRefresh = entry.queue === this.#refresh;
    if (isRefresh && this.timing.refreshesBothFrames) entry.singleFrames = 0;
    else if (isCrowded || entry.singleFrames > 0 || isRefresh) entry.singleFrames++;
    // Time that it waited for other addresses does not shorten its burst.
    if (entry.dueAt < this.#pausedUntil) entry.burstEndsAt += this.#pausedUntil - entry.dueAt;
    const isInBurst = now + burstIntervalMs <= entry.burstEndsAt;
    entry.dueAt = isInBurst ? now + burstIntervalMs : this.#nextRefreshAt(now);
    (isInBurst ? this.#burst : this.#refresh).push(entry);
  }

  /** An address that ends its burst together with others may wait up to two intervals for its first refresh. */
  #nextRefreshAt(now: SteadyMs): SteadyMs {
    const { refreshIntervalMs: intervalMs } = this.timing;
    if (intervalMs === Infinity) return Infinity;
    const stepMs = Math.min(refreshStepMs, intervalMs / refreshStepsMin);
    const gapMs = Math.min(refreshStepMs, intervalMs / this.#entries.size);
    const afterOthers = Math.min(this.#lastRefreshAt + gapMs, now + 2 * intervalMs);
    this.#lastRefreshAt = Math.max(now + intervalMs, afterOthers);
    return stepMs * Math.floor(this.#lastRefreshAt / stepMs);
  }

  #remove(address: Address): void {
    const entry = this.#entries.get(address);
    if (entry) Queue.remove(entry);
    this.#entries.delete(address);
  }

  #earliest(): number {
    const repeatAt = Math.min(firstDue(this.#burst), firstDue(this.#refresh));
    return Math.min(firstDue(this.#fresh), Math.max(repeatAt, this.#pausedUntil));
  }
}

function firstDue<Address>(queue: Queue<Entry<Address>>): number {
  return queue.first?.dueAt ?? Infinity;
}
