import { assert } from "#core/bytes/mod.ts";
import { inTurns } from "#core/delivery/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { View } from "../part.ts";
import { whyUncheckable } from "./check_paths.ts";

const sampleMax = 16;
/** Changed Services of one namespace that one update takes into the sample. */
export const changedMax = 4;
/** With more Services than fit, this many are replaced at intervals. Each stays longer than the grace of a new Service. */
const rotation = { count: 4, everyMs: 10_000 };
/** Services that one update looks at, so that its cost does not grow with the cluster. */
const searchedMax = 256;

type SampledServices = View["announcements"];

/**
 * The few Services that a node is checked for. Namespaces take turns to get in, and the one with the most makes room,
 * so a tenant with thousands of Services takes nothing from another.
 */
export class DeliverySample {
  /** With the revision of each, the oldest first. */
  readonly revisions = new Map<string, number>();
  /** Whether some Service has an address of the family, by whether it is IPv6. */
  families: ReadonlySet<boolean> = new Set();
  rotateAt: SteadyMs = Infinity;
  /** By namespace, the latest first. */
  readonly #changed = new Map<string, string[]>();
  /** The Services of each namespace. In a large cluster it is made anew only for a rotation. */
  #namespaces: string[][] = [];
  #turn = 0;

  /** See `ServiceCheck.tenant`. */
  tenantOf(service: string): string {
    return this.#namespaces.length === 1 ? service : namespaceOf(service);
  }

  /** Another Service would have to make room for this one. */
  isFullWithout(service: string): boolean {
    return this.revisions.size >= sampleMax && !this.revisions.has(service);
  }

  /** The Service or its endpoints changed. */
  changed(service: string, source: SampledServices): void {
    const revision = this.revisions.get(service);
    if (revision !== undefined) this.revisions.set(service, revision + 1);
    else if (source.addressesOf(service).length > 0) this.prefer(service);
  }

  /** Takes it in with the next update. */
  prefer(service: string): void {
    const others = this.#changed.get(namespaceOf(service))?.filter((each) => each !== service) ?? [];
    this.#changed.set(namespaceOf(service), [service, ...others].slice(0, changedMax));
  }

  /** The `kept` stay, and take no room from others. */
  update(kept: ReadonlySet<string>, view: View): void {
    const { revisions } = this;
    const source = view.announcements;
    const now = view.now.steadyMs;
    const isRotating = now >= this.rotateAt;
    if (isRotating || this.rotateAt === Infinity || source.serviceCount <= searchedMax) this.#list(source);
    for (const service of revisions.keys()) if (!isCheckable(service, view)) revisions.delete(service);
    const changed = inTurns([...this.#changed.values()].flat(), namespaceOf);
    for (const service of changed.slice(0, sampleMax)) this.#add(service, view);
    this.#changed.clear();
    const size = revisions.size - kept.intersection(revisions).size;
    this.#search(Math.max(sampleMax - size, isRotating ? rotation.count : 0), view);
    this.#evict(kept, source);
    assert(
      revisions.size - kept.intersection(revisions).size <= sampleMax,
      "only kept Services exceed the sample",
    );
    if (source.serviceCount <= sampleMax) this.rotateAt = Infinity;
    else if (isRotating || this.rotateAt === Infinity) this.rotateAt = now + rotation.everyMs;
  }

  #list(source: SampledServices): void {
    const families = new Set<boolean>();
    for (const service of source.services())
      for (const address of source.addressesOf(service)) families.add(address.includes(":"));
    this.families = families;
    this.#namespaces = [...Map.groupBy(source.services(), namespaceOf).values()];
  }

  #add(service: string, view: View): boolean {
    if (this.revisions.has(service) || !isCheckable(service, view)) return false;
    this.revisions.set(service, 0);
    return true;
  }

  /** Continues where the last search stopped. */
  #search(wanted: number, view: View): void {
    const all = this.#namespaces;
    const longest = all.reduce((most, { length }) => Math.max(most, length), 0);
    let left = wanted;
    for (let count = Math.min(searchedMax, all.length * longest); count > 0 && left > 0; count--) {
      const services = all[this.#turn % all.length] ?? [];
      const next = services[Math.floor(this.#turn++ / all.length) % services.length];
      if (next !== undefined && this.#add(next, view)) left--;
    }
  }

  /** The oldest of the largest namespace go. The first of each kind stays: only a Service that passed can fail at once. */
  #evict(kept: ReadonlySet<string>, source: SampledServices): void {
    const others = [...this.revisions.keys()].filter((service) => !kept.has(service));
    if (others.length <= sampleMax) return;
    const firsts = [...Map.groupBy(others, (service) => this.#kindOf(service, source)).values()].flatMap(
      (same) => same.slice(0, 1),
    );
    const wanted = inTurns(new Set([...firsts, ...others.toReversed()]), namespaceOf);
    for (const service of wanted.slice(sampleMax)) this.revisions.delete(service);
  }

  /** Equal for Services that take the same way through a node. */
  #kindOf(service: string, source: SampledServices): string {
    const families = new Set(source.addressesOf(service).map((address) => address.includes(":")));
    return `${source.known(service).view?.externalTrafficPolicy} ${[...families]}`;
  }
}

export function namespaceOf(service: string): string {
  return service.slice(0, service.indexOf("/"));
}

function isCheckable(key: string, { announcements, settings }: View): boolean {
  const service = announcements.announced(key);
  return (
    service !== undefined && !whyUncheckable(service, settings.nodeName) && announcements.isCandidate(key)
  );
}
