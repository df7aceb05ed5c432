import type { Config } from "#core/config/mod.ts";
import type { EndpointView } from "#core/ipam/mod.ts";
import { type Moment, momentAt, type SteadyMs, type WallMs } from "#core/time/mod.ts";
import { servingNodes } from "./services.ts";

/** Since when a node has had an endpoint of a Service. */
export type EndpointAge = [service: string, node: string, sinceMs: WallMs];

/** A node has got an endpoint of a Service, after having none. */
interface Arrival {
  readonly service: string;
  readonly node: string;
  since: Moment;
  /** The Service's next arrival, on another node. */
  next: Arrival | undefined;
}

/** The longest allowed `metallb.io/endpoint-delay`. Beyond this time, an endpoint's age makes no difference. */
const rememberedMs = 60_000;
/** More arrivals than this are worth a wake-up to forget them. Fewer are forgotten at the next tick. */
const lingeringMax = 256;
const noTime: Moment = { wallMs: -Infinity, steadyMs: -Infinity };
const noNodes: ReadonlySet<string> = new Set();

/** The `metallb.io/endpoint-delay` of each L2Advertisement, in milliseconds. */
export function endpointDelays({ l2Advertisements }: Config): number[] {
  return l2Advertisements.map(({ policy }) => policy?.endpointDelayMs ?? 0);
}

/**
 * Remembers since when each node has had an endpoint of a Service without a gap. `metallb.io/endpoint-delay` needs this, because
 * it lets a node with a new endpoint wait before it gets the address, and EndpointSlices have no times. Endpoints that existed
 * when this process started count as old, so that a restart moves no address.
 */
export class EndpointHistory {
  /** For each Service, a linked list with one arrival for each node. */
  readonly #since = new Map<string, Arrival>();
  /** The arrivals since the last tick. The next tick sets their time. */
  #unstamped: Arrival[] = [];
  /** The arrivals of the last minute, the oldest first. */
  #arrivals: Arrival[] = [];
  #delays: readonly number[] = [];
  #now = noTime;
  #hasTicked = false;

  /** `nodesOf` picks the nodes whose endpoints count. */
  constructor(
    private readonly nodesOf: (endpoints: readonly EndpointView[]) => ReadonlySet<string> = servingNodes,
  ) {}

  setDelays(delays: Iterable<number>): void {
    this.#delays = [...new Set(delays)].filter((ms) => ms > 0);
  }

  changed(service: string, before: readonly EndpointView[], after: readonly EndpointView[]): void {
    const had = before.length === 0 ? noNodes : this.nodesOf(before);
    const has = this.nodesOf(after);
    for (const node of has)
      if (!had.has(node)) this.#unstamped.push({ service, node, since: noTime, next: undefined });
    for (const node of had) if (!has.has(node)) this.#forget(service, node);
  }

  /**
   * Since when each node has had an endpoint of the Service, without the old endpoints. Elections run on the wall clock, so the
   * ages are counted back from its time at the last {@link tick}. They are rounded down, so that a delay that has passed here has
   * also passed for the election.
   */
  of(service: string): ReadonlyMap<string, WallMs> | undefined {
    const { wallMs, steadyMs } = this.#now;
    const since = new Map<string, WallMs>();
    for (let each = this.#since.get(service); each; each = each.next)
      since.set(each.node, Math.floor(wallMs - (steadyMs - each.since.steadyMs)));
    return since.size > 0 ? since : undefined;
  }

  /**
   * Advances to `now`, and returns the Services with an endpoint that has passed a delay since the last call. Without a delay,
   * new endpoints are remembered only for Services whose externalTrafficPolicy may be `Local`.
   */
  tick(now: Moment, mayBeLocal: (service: string) => boolean = () => true): Set<string> {
    const due = new Set<string>();
    // A delay orders the election, so all speakers must know the same ages after a change of the policy.
    for (const arrival of this.#hasTicked ? this.#unstamped : [])
      if (this.#delays.length > 0 || mayBeLocal(arrival.service)) this.#remember(arrival, now);
    this.#unstamped = [];
    for (const delay of this.#delays) {
      const to = this.#after(now.steadyMs - delay);
      for (let at = this.#after(this.#now.steadyMs - delay); at < to; at++) {
        const arrival = this.#arrivals[at];
        if (arrival) due.add(arrival.service);
      }
    }
    for (const old of this.#arrivals.splice(0, this.#after(now.steadyMs - rememberedMs))) this.#unlink(old);
    this.#now = now;
    this.#hasTicked = true;
    return due;
  }

  /** All endpoints count as old from now on, as they do after a start. */
  clear(): void {
    this.#since.clear();
    this.#unstamped = [];
    this.#arrivals = [];
  }

  /** The endpoints that a delay still holds back, the oldest first. */
  young(): EndpointAge[] {
    if (this.#delays.length === 0) return [];
    return this.#arrivals
      .slice(this.#after(this.#now.steadyMs - Math.max(...this.#delays)))
      .filter((arrival) => this.#find(arrival.service, arrival.node) === arrival)
      .map(({ service, node, since }) => [service, node, since.wallMs]);
  }

  /** Takes over the result of another process's {@link young}. */
  restore(ages: readonly EndpointAge[], now: Moment): void {
    this.#now = now;
    for (const [service, node, sinceMs] of ages)
      this.#remember({ service, node, since: noTime, next: undefined }, momentAt(sinceMs, now));
  }

  /** When the next {@link tick} is due: an endpoint passes a delay, or many arrivals can be forgotten. */
  get next(): SteadyMs | undefined {
    const moments = this.#delays.flatMap((delay) => {
      const next = this.#arrivals[this.#after(this.#now.steadyMs - delay)];
      return next ? [next.since.steadyMs + delay] : [];
    });
    const last = this.#arrivals.at(-1);
    if (last && this.#arrivals.length > lingeringMax) moments.push(last.since.steadyMs + rememberedMs);
    return moments.length > 0 ? Math.min(...moments) : undefined;
  }

  #remember(arrival: Arrival, since: Moment): void {
    const { service, node } = arrival;
    this.#unlink(this.#find(service, node));
    arrival.since = since;
    arrival.next = this.#since.get(service);
    this.#since.set(service, arrival);
    this.#arrivals.push(arrival);
  }

  #forget(service: string, node: string): void {
    this.#unstamped = this.#unstamped.filter((each) => each.service !== service || each.node !== node);
    this.#unlink(this.#find(service, node));
  }

  #find(service: string, node: string): Arrival | undefined {
    let each = this.#since.get(service);
    while (each && each.node !== node) each = each.next;
    return each;
  }

  /** Removes the arrival from its Service's list, if it is still there. */
  #unlink(arrival: Arrival | undefined): void {
    if (!arrival) return;
    const { service, next } = arrival;
    let each = this.#since.get(service);
    if (each === arrival && next) this.#since.set(service, next);
    else if (each === arrival) this.#since.delete(service);
    while (each && each.next !== arrival) each = each.next;
    if (each) each.next = next;
  }

  /** The index of the first arrival after the moment. */
  #after(moment: SteadyMs): number {
    let [low, high] = [0, this.#arrivals.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#arrivals[middle]?.since.steadyMs ?? 0) > moment) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
