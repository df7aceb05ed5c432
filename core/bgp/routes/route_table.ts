import { formatPrefix, type Prefix, type PrefixText } from "#core/net/mod.ts";
import type { Steering } from "../rib/mod.ts";
import { type BgpRoute, goesTo, type RouteChange } from "./service_routes.ts";

/** A peer's route for one prefix, merged from all its Services. */
export type MergedRoute = Omit<BgpRoute, "advertisement" | "peers">;

/**
 * All routes of a node by prefix. Several Services may have the same prefix (a shared address, an aggregate). As in
 * MetalLB their communities are merged, and of other attributes the highest counts. The prefix is removed with the last of them.
 */
export class RouteTable {
  readonly #byPrefix = new Map<string, { prefix: Prefix; routes: Map<string, BgpRoute[]> }>();

  /** Applies a change and returns the prefixes, as text, whose merged route may have changed. */
  apply(change: RouteChange): Set<PrefixText> {
    const touched = new Set<PrefixText>();
    for (const route of change.before) {
      const key = formatPrefix(route.prefix);
      const entry = this.#byPrefix.get(key);
      entry?.routes.delete(change.service);
      touched.add(key);
    }
    for (const route of change.after) {
      const key = formatPrefix(route.prefix);
      const { routes } = this.#byPrefix.getOrInsertComputed(key, () => ({
        prefix: route.prefix,
        routes: new Map(),
      }));
      routes.getOrInsert(change.service, []).push(route);
      touched.add(key);
    }
    for (const key of touched) if (this.#byPrefix.get(key)?.routes.size === 0) this.#byPrefix.delete(key);
    return touched;
  }

  /** The route for the peer, or undefined when the prefix is not announced to it. */
  routeFor(prefix: string, peer: string): MergedRoute | undefined {
    const entry = this.#byPrefix.get(prefix);
    const routes = [...(entry?.routes.values() ?? [])].flat().filter((route) => goesTo(route, peer));
    if (!entry || routes.length === 0) return undefined;
    const localPrefs = routes.flatMap((route) => route.localPref ?? []);
    return {
      prefix: entry.prefix,
      communities: [...new Set(routes.flatMap((route) => route.communities))].sort(),
      ...(localPrefs.length > 0 ? { localPref: Math.max(...localPrefs) } : {}),
      steering: mergedSteering(routes),
    };
  }

  prefixes(): IterableIterator<string> {
    return this.#byPrefix.keys();
  }

  /** The Services with this prefix. */
  servicesOf(prefix: string): string[] {
    return [...(this.#byPrefix.get(prefix)?.routes.keys() ?? [])].sort();
  }
}

function mergedSteering(routes: readonly BgpRoute[]): Steering | undefined {
  if (routes.length === 1 || routes.every(({ steering }) => !steering)) return routes[0]?.steering;
  const highest = (name: Exclude<keyof Steering, "isFallback">): number | undefined => {
    const values = routes.flatMap(({ steering }) => steering?.[name] ?? []);
    return values.length > 0 ? Math.max(...values) : undefined;
  };
  return {
    asPathPrepend: highest("asPathPrepend"),
    med: highest("med"),
    weight: highest("weight"),
    // The prefix would stay if only some of its Services were withdrawn, so it remains a normal route until all are leaving.
    isFallback: routes.every(({ steering }) => steering?.isFallback) || undefined,
  };
}
