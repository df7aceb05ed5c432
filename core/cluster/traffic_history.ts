import { assert } from "#core/bytes/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { type CountedBytes, type NodeRates, nodeRates, withoutAddress } from "./node_rates.ts";
import type { Instant, SpeakerState } from "./shapes/mod.ts";

/** The resolution of the traffic history: each value covers this time. */
export const trafficStepMs = 10_000;
const stepsShown = 60;
/** Nodes read their counters at different times, so the newest steps are not complete yet. */
const steps = stepsShown + 6;
const keptMs = steps * trafficStepMs;

/** The bytes of one node or address in each step, first received and then sent. Step `n` is stored at `n % steps`. */
interface Series {
  readonly bytes: Float32Array;
  newest: number;
}

interface Reading {
  readonly at: Instant;
  /** Bits per second in both directions since the reading before, by address. */
  readonly rates: Map<string, number>;
  /** Addresses that were released, each with the number of readings that may still have the former holder's bytes. */
  readonly released: Map<string, number>;
}

/** The reading that is under way may be older than a release, and the next one counts from there. */
const readingsAfterRelease = 2;

/** The last ten minutes of traffic for each node and address, from the differences of the speakers' counters. */
export class TrafficHistory {
  /** The series of each node (as `node NAME`) and of each address that has had traffic. */
  readonly #series = new Map<string, Series>();
  readonly #readings = new Map<string, Reading>();
  readonly #nodeRates = new Map<string, NodeRates>();
  /** The start of the history. Nothing is known about earlier traffic. */
  #since: WallMs = Number.POSITIVE_INFINITY;

  /** Adds the traffic between two successive reports of the same speaker. */
  add(
    before: SpeakerState | undefined,
    { node, startedAt, traffic = [], trafficAt: to }: SpeakerState,
  ): void {
    if (to !== undefined && !this.#readings.has(node))
      this.#readings.set(node, { at: to, rates: new Map(), released: new Map() });
    const from = before?.startedAt === startedAt ? before.trafficAt : undefined;
    if (from === undefined || to === undefined || to - from > keptMs) {
      this.#nodeRates.delete(node);
      return;
    }
    if (to <= from) return;
    const earlier = new Map(before?.traffic?.map((row) => [row.address, row]));
    const rates = new Map<string, number>();
    const counted: CountedBytes[] = [];
    const released = this.#readings.get(node)?.released ?? new Map<string, number>();
    for (const { address, bytesReceived, bytesSent } of traffic) {
      const last = earlier.get(address);
      // Counters begin again when their table is replaced.
      const isReset = !last || last.bytesReceived > bytesReceived || last.bytesSent > bytesSent;
      const received = bytesReceived - (isReset ? 0 : last.bytesReceived);
      const sent = bytesSent - (isReset ? 0 : last.bytesSent);
      if (received + sent === 0) continue;
      this.#spread(`node ${node}`, from, to, [received, sent]);
      counted.push({ address, received, sent, isReleased: released.has(address) });
      if (released.has(address)) continue;
      rates.set(address, ((received + sent) * 8_000) / (to - from));
      this.#spread(address, from, to, [received, sent]);
    }
    for (const [address, left] of released) {
      if (left > 1) released.set(address, left - 1);
      else released.delete(address);
    }
    this.#since = Math.min(this.#since, from);
    this.#readings.set(node, { at: to, rates, released });
    this.#nodeRates.set(node, nodeRates(counted, from, to));
    for (const [key, { newest }] of this.#series) if (newest <= stepOf(to) - steps) this.#series.delete(key);
    for (const [name, { at }] of this.#readings) {
      if (at >= to - keptMs) continue;
      this.#readings.delete(name);
      this.#nodeRates.delete(name);
    }
  }

  /** A Service has given the address up. Whoever has it now must not see that Service's traffic. */
  release(address: string): void {
    this.#series.delete(address);
    for (const { rates, released } of this.#readings.values()) {
      rates.delete(address);
      released.set(address, readingsAfterRelease);
    }
    for (const [node, rates] of this.#nodeRates) this.#nodeRates.set(node, withoutAddress(rates, address));
  }

  /** The node's rates at its last reading. They are undefined until its present speaker has read the counters twice. */
  nodeRatesOf(node: string): NodeRates | undefined {
    return this.#nodeRates.get(node);
  }

  /** Bits per second by address, at the node's last reading. */
  ratesOf(node: string): ReadonlyMap<string, number> | undefined {
    return this.#readings.get(node)?.rates;
  }

  /**
   * Bits per second in each step, the oldest first, up to the last step that all `reporting` nodes have counted. The result is
   * undefined until there are two steps.
   */
  seriesOf(
    subject: { node: string } | { addresses: readonly string[]; since?: Instant },
    reporting: readonly string[],
  ): { until: Instant; received: number[]; sent: number[] } | undefined {
    const times = reporting.flatMap((node) => this.#readings.get(node)?.at ?? []);
    if (times.length === 0) return undefined;
    const end = stepOf(Math.min(...times));
    const since = Math.max(this.#since, ("since" in subject && subject.since) || 0);
    const length = Math.min(stepsShown, end - stepOf(since));
    if (length < 2) return undefined;
    const keys = "node" in subject ? [`node ${subject.node}`] : subject.addresses;
    const all = keys.flatMap((key) => this.#series.get(key) ?? []);
    const rates = (direction: number): number[] =>
      Array.from({ length }, (_, index) => {
        const step = end - length + index;
        const bytes = all
          .filter(({ newest }) => step <= newest && step > newest - steps)
          .reduce((sum, series) => sum + (series.bytes[slotOf(step) + direction] ?? 0), 0);
        return Math.round((bytes * 8_000) / trafficStepMs);
      });
    return { until: end * trafficStepMs, received: rates(0), sent: rates(1) };
  }

  #spread(key: string, from: Instant, to: Instant, amounts: readonly [number, number]): void {
    assert(from < to, "traffic is spread over a positive time");
    const series = this.#series.get(key) ?? { bytes: new Float32Array(2 * steps), newest: stepOf(to) };
    this.#series.set(key, series);
    const { bytes } = series;
    for (let step = Math.max(series.newest, stepOf(to) - steps) + 1; step <= stepOf(to); step++)
      bytes.fill(0, slotOf(step), slotOf(step) + 2);
    series.newest = Math.max(series.newest, stepOf(to));
    for (let step = Math.max(stepOf(from), series.newest - steps + 1); step <= stepOf(to); step++) {
      const overlapMs = Math.min(to, (step + 1) * trafficStepMs) - Math.max(from, step * trafficStepMs);
      for (const [direction, amount] of amounts.entries()) {
        const slot = slotOf(step) + direction;
        bytes[slot] = (bytes[slot] ?? 0) + (amount * overlapMs) / (to - from);
      }
    }
  }
}

function stepOf(at: Instant): number {
  return Math.floor(at / trafficStepMs);
}

function slotOf(step: number): number {
  return 2 * (((step % steps) + steps) % steps);
}
