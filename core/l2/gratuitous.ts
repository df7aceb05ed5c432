import { broadcastMac } from "#core/net/mod.ts";
import { Queue, type Queued } from "#core/queue/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { arpOffsets, arpOperation } from "./arp.ts";
import type { ArpBudget } from "./arp_budget.ts";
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
 * Refreshes are not urgent. They are sent at multiples of this time, for one address each, or for as few as it takes to refresh all
 * within the interval.
 */
const refreshStepMs = 500;
/** A shorter interval than the default has shorter steps, so that it is kept as exactly. */
const refreshStepsMin = 120;
/**
 * Every host on the network receives each frame, and switches drop ARP above a rate. So while more addresses than this are
 * in their burst, those that had no announcer before repeat one frame at a time.
 */
const fullBurstsMax = 100;

export interface BurstOptions {
  /** The address had no announcer before. */
  readonly isUnused?: boolean;
  /** No failover depends on the first frame, so it waits for the budget like the others. */
  readonly mayWait?: boolean;
}

interface Entry<Address> extends Queued<Entry<Address>> {
  readonly address: Address;
  dueAt: SteadyMs;
  burstEndsAt: SteadyMs;
  readonly isUnused: boolean;
  singleFrames: number;
  /** Set while the two frames of its first announcement are sent apart. It is the number of the one that was due last. */
  half: 1 | 2 | undefined;
}

/** One call of `takeDue`, with the addresses and the number of frames that it has taken so far. */
interface Turn<Address> {
  readonly now: SteadyMs;
  readonly budget: ArpBudget | undefined;
  readonly due: Address[];
  frames: number;
}

/**
 * Schedules the announcements of each address on one interface. All waits of a kind are equally long, so queues
 * in insertion order are also ordered by time, and every operation has constant cost.
 *
 * All frames wait for room in the interface's budget (arp_budget.ts), except the first of a failover.
 */
export class GratuitousSchedule<Address> {
  readonly #entries = new Map<Address, Entry<Address>>();
  readonly #urgent = new Queue<Entry<Address>>();
  readonly #secondHalves = new Queue<Entry<Address>>();
  readonly #patient = new Queue<Entry<Address>>();
  readonly #burst = new Queue<Entry<Address>>();
  readonly #refresh = new Queue<Entry<Address>>();
  /** Cached, because it is read after each answered frame. */
  #nextDeadline: SteadyMs = Infinity;
  #pausedUntil: SteadyMs = -Infinity;
  /** When the budget has room for the next frame of a first announcement, and for the next repetition. */
  #roomAt = { announcement: -Infinity, repetition: -Infinity };
  /** The time of the latest refresh in the queue, before it was rounded to a step. */
  #lastRefreshAt: SteadyMs = -Infinity;

  constructor(
    private readonly timing: GratuitousTiming = defaultGratuitousTiming,
    private readonly budget: () => ArpBudget | undefined = () => undefined,
  ) {}

  /** Starts a burst, or restarts the current one. */
  start(address: Address, now: SteadyMs, { isUnused = false, mayWait = false }: BurstOptions = {}): void {
    const isUrgent = !mayWait || this.#entries.get(address)?.queue === this.#urgent;
    this.#remove(address);
    const burstEndsAt = now + this.timing.burstMs;
    const entry = {
      address,
      dueAt: now,
      burstEndsAt,
      isUnused,
      singleFrames: 0,
      half: undefined,
      queue: undefined,
      previous: undefined,
      next: undefined,
    };
    this.#entries.set(address, entry);
    (isUrgent ? this.#urgent : this.#patient).push(entry);
    // The address may have suspended the budget.
    this.#roomAt.announcement = this.#roomAt.repetition = -Infinity;
    this.#nextDeadline = this.#earliest();
  }

  /** The number of frames that first announcements still have to send. */
  get owedFrames(): number {
    return 2 * (this.#urgent.size + this.#patient.size) + this.#secondHalves.size;
  }

  /** True if more frames of its burst follow. */
  isInBurst(address: Address): boolean {
    const queue = this.#entries.get(address)?.queue;
    return queue !== undefined && queue !== this.#refresh;
  }

  /** How often the address was due for one frame in place of all of an announcement; 0 while it gets all. */
  singleFramesOf(address: Address): number {
    const entry = this.#entries.get(address);
    return entry?.half ?? entry?.singleFrames ?? 0;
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
    const turn: Turn<Address> = { now, due: [], frames: 0, budget: this.budget() };
    const { due } = turn;
    this.#takeFirstAnnouncements(turn, max);
    const pauseAt = due.length + repeatsAtOnce;
    if (now >= Math.max(this.#pausedUntil, this.#roomAt.announcement))
      this.#takeRepetitions(turn, Math.min(max, pauseAt));
    if (due.length === pauseAt) this.#pausedUntil = now + repeatPauseMs;
    this.#nextDeadline = this.#earliest();
    return due;
  }

  /** Every address gets one frame before any gets its second, if the budget has no room for all. */
  #takeFirstAnnouncements(turn: Turn<Address>, max: number): void {
    const { now, due, budget } = turn;
    const isRoomy = budget?.hasRoom("announcement", this.owedFrames, now) ?? true;
    for (const queue of [this.#urgent, this.#patient])
      for (let entry = queue.first; entry && due.length < max; entry = queue.first) {
        if (queue === this.#patient && !this.#hasRoom("announcement", 1, turn)) break;
        due.push(entry.address);
        turn.frames += isRoomy ? 2 : 1;
        if (isRoomy) this.#again(entry, now);
        else {
          entry.half = 1;
          this.#secondHalves.push(entry);
        }
      }
    // An address is due at most once in a turn.
    if (due.length > 0) return;
    for (let entry = this.#secondHalves.first; entry && due.length < max; entry = this.#secondHalves.first) {
      if (!this.#hasRoom("announcement", 1, turn)) break;
      due.push(entry.address);
      turn.frames++;
      this.#again(entry, now);
      entry.half = 2;
    }
  }

  #takeRepetitions(turn: Turn<Address>, max: number): void {
    const { now, due } = turn;
    for (const queue of [this.#burst, this.#refresh])
      for (let entry = queue.first; entry && entry.dueAt <= now && due.length < max; entry = queue.first) {
        const frames = queue === this.#burst || this.timing.refreshesBothFrames ? 2 : 1;
        // Refreshes with both frames are those of MetalLB's flag, so MetalLB would send them too.
        const isExempt = queue === this.#refresh && this.timing.refreshesBothFrames;
        if (!isExempt && !this.#hasRoom("repetition", frames, turn)) return;
        due.push(entry.address);
        turn.frames += frames;
        this.#again(entry, now);
      }
  }

  /** If there is no room, it notes when to look again. The budget does not know the frames of this turn yet. */
  #hasRoom(kind: "announcement" | "repetition", frames: number, turn: Turn<Address>): boolean {
    const { now, budget } = turn;
    const at = budget?.roomAt(kind, turn.frames + frames, now) ?? now;
    if (at > now && turn.frames === 0) this.#roomAt[kind] = at;
    return at <= now;
  }

  #again(entry: Entry<Address>, now: SteadyMs): void {
    const { burstIntervalMs } = this.timing;
    const isCrowded = entry.isUnused && entry.queue === this.#burst && this.#burst.size > fullBurstsMax;
    const isRefresh = entry.queue === this.#refresh;
    if (isRefresh && this.timing.refreshesBothFrames) entry.singleFrames = 0;
    else if (isCrowded || entry.singleFrames > 0 || isRefresh) entry.singleFrames++;
    entry.half = undefined;
    // Time that it waited for other addresses or for the budget does not shorten its burst.
    const heldUntil = Math.max(this.#pausedUntil, this.#roomAt.announcement, this.#roomAt.repetition);
    if (entry.dueAt < heldUntil) entry.burstEndsAt += Math.min(now, heldUntil) - entry.dueAt;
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
    const { announcement, repetition } = this.#roomAt;
    const announceAt = Math.min(firstDue(this.#patient), firstDue(this.#secondHalves));
    const repeatAt = Math.min(firstDue(this.#burst), firstDue(this.#refresh));
    return Math.min(
      firstDue(this.#urgent),
      Math.max(announceAt, announcement),
      Math.max(repeatAt, this.#pausedUntil, announcement, repetition),
    );
  }
}

function firstDue<Address>(queue: Queue<Entry<Address>>): number {
  return queue.first?.dueAt ?? Infinity;
}
