import type { EndpointView } from "#core/service/mod.ts";
import { servingNodes } from "./services.ts";

interface Arrival {
  readonly service: string;
  readonly node: string;
  readonly sinceMs: number;
}

/** The longest `metallb.io/endpoint-delay`; beyond it the age makes no difference. */
const rememberedMs = 60_000;
/** More arrivals than this are worth a wake-up to forget them; fewer go with the next decision. */
const lingeringMax = 256;

/**
 * Since when each node has had an endpoint of a Service without a gap, as seen by this speaker, because EndpointSlices
 * have no times. Endpoints that existed when the speaker started count as old, so that a restart moves no address.
 */
export class EndpointHistory {
  /** By Service, one for each node. */
  readonly #since = new Map<string, readonly Arrival[]>();
  /** Seen since the last decision; the next one sets the time. */
  #unstamped: { service: string; node: string }[] = [];
  /** Oldest first. */
  #arrivals: Arrival[] = [];
  #delays: readonly number[] = [];
  #nowMs = Number.NEGATIVE_INFINITY;

  /** `nodesOf` picks the nodes whose endpoints count. */
  constructor(
    private readonly nodesOf: (endpoints: readonly EndpointView[]) => ReadonlySet<string> = servingNodes,
  ) {}

  /** The values of `metallb.io/endpoint-delay`, ms. */
  setDelays(delays: Iterable<number>): void {
    this.#delays = [...new Set(delays)].filter((ms) => ms > 0);
  }

  changed(service: string, before: readonly EndpointView[], after: readonly EndpointView[]): void {
    const [had, has] = [this.nodesOf(before), this.nodesOf(after)];
    for (const node of has) if (!had.has(node)) this.#unstamped.push({ service, node });
    for (const node of had) if (!has.has(node)) this.#forget(service, node);
  }

  /** By node, epoch ms; without old endpoints. */
  of(service: string): ReadonlyMap<string, number> | undefined {
    const arrivals = this.#since.get(service);
    return arrivals && new Map(arrivals.map(({ node, sinceMs }) => [node, sinceMs]));
  }

  /**
   * Advances to `nowMs`, epoch ms, and returns the Services with an endpoint that has passed a delay since the last
   * call.
   */
  advance(nowMs: number): Set<string> {
    const due = new Set<string>();
    const isFirst = this.#nowMs === Number.NEGATIVE_INFINITY;
    if (nowMs < this.#nowMs) {
      // The clock was set back, so the ages are wrong.
      for (const service of this.#since.keys()) due.add(service);
      this.#since.clear();
      this.#arrivals = [];
    }
    for (const { service, node } of isFirst ? [] : this.#unstamped) this.#remember(service, node, nowMs);
    this.#unstamped = [];
    for (const delay of this.#delays) {
      const to = this.#after(nowMs - delay);
      for (let at = this.#after(this.#nowMs - delay); at < to; at++) {
        const arrival = this.#arrivals[at];
        if (arrival) due.add(arrival.service);
      }
    }
    for (const old of this.#arrivals.splice(0, this.#after(nowMs - rememberedMs)))
      if (this.#since.get(old.service)?.includes(old)) this.#forget(old.service, old.node);
    this.#nowMs = nowMs;
    return due;
  }

  /** When the next endpoint passes a delay, or many have become old, epoch ms. */
  get next(): number | undefined {
    const moments = this.#delays.flatMap((delay) => {
      const next = this.#arrivals[this.#after(this.#nowMs - delay)];
      return next ? [next.sinceMs + delay] : [];
    });
    const last = this.#arrivals.at(-1);
    if (last && this.#arrivals.length > lingeringMax) moments.push(last.sinceMs + rememberedMs);
    return moments.length > 0 ? Math.min(...moments) : undefined;
  }

  #remember(service: string, node: string, sinceMs: number): void {
    const arrival = { service, node, sinceMs };
    const others = this.#since.get(service)?.filter((each) => each.node !== node) ?? [];
    this.#since.set(service, [...others, arrival]);
    this.#arrivals.push(arrival);
  }

  #forget(service: string, node: string): void {
    this.#unstamped = this.#unstamped.filter((each) => each.service !== service || each.node !== node);
    const others = this.#since.get(service)?.filter((each) => each.node !== node) ?? [];
    if (others.length > 0) this.#since.set(service, others);
    else this.#since.delete(service);
  }

  /** Index of the first arrival after the moment. */
  #after(moment: number): number {
    let [low, high] = [0, this.#arrivals.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#arrivals[middle]?.sinceMs ?? 0) > moment) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
