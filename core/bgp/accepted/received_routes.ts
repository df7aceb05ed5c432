import { matchesFilter, type RouteImport } from "#core/config/mod.ts";
import type { Family, IpAddress, Prefix } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  endOfRibFamily,
  familyOf,
  type PathAttributes,
  pathLength,
  type UpdateMessage,
  withdrawnPrefixes,
} from "../codec/mod.ts";
import type { Negotiated, Restart } from "../fsm/mod.ts";
import { type PrefixKey, prefixKey } from "../rib/route.ts";

/** What the routes of one UPDATE share. */
export interface ReceivedPath {
  /** A global address may be followed by a link-local one. */
  readonly nextHops: readonly IpAddress[];
  /** RFC 4271 §9.1.2: preference, length of the AS path and origin. Lower is better. */
  readonly rank: readonly number[];
  readonly med: number;
  /** The AS that it came from; only paths from one AS are compared by their MED. */
  readonly neighbourAs: number | undefined;
  readonly isExternal: boolean;
}

export interface ReceivedRoute {
  readonly prefix: Prefix;
  readonly path: ReceivedPath;
  /** Whether the route is from the session before a graceful restart. */
  isStale: boolean;
}

/** This many refused routes are kept as examples, because a router may send a million. */
const refusedMax = 20;
/** A router that is over the limit is asked for its routes again at most this often. */
const refreshEveryMs = 30_000;
const origins = { IGP: 0, EGP: 1, INCOMPLETE: 2 } as const;

/** The routes of one peer that its filter matches, up to its limit. They outlast a graceful restart (RFC 4724 §4.2). */
export class ReceivedRoutes {
  readonly routes = new Map<PrefixKey, ReceivedRoute>();
  readonly refused = new Map<PrefixKey, { prefix: Prefix; why: Reason }>();
  /** Rises with each change of `routes`. */
  revision = 0;
  /** A matching route was dropped, and has not been asked for again. */
  isOverLimit = false;
  #import: RouteImport | undefined;
  #session: { localAS: number; negotiated: Negotiated } | undefined;
  #restart: { by: Restart; untilMs: SteadyMs } | undefined;
  /** The families whose End-of-RIB is still to come; undefined before the first session. */
  #awaited: Set<Family> | undefined;
  #refreshedAtMs: SteadyMs = Number.NEGATIVE_INFINITY;

  /** The router has sent all its routes, or has ended the session for good. */
  get isComplete(): boolean {
    return this.#awaited?.size === 0;
  }

  /** Drops what no longer fits. Whatever fits only now has to be sent again. */
  setImport(next: RouteImport | undefined): void {
    this.#import = next;
    let room = next?.limit ?? 0;
    this.#keep(({ prefix }) => matchesFilter(next?.filters ?? [], prefix) && room-- > 0);
    this.refused.clear();
    this.isOverLimit = false;
  }

  sessionUp(localAS: number, negotiated: Negotiated): void {
    this.#session = { localAS, negotiated };
    this.#awaited = new Set(negotiated.families.flatMap((each) => familyOf(each) ?? []));
    const preserved = this.#restart?.by === "peer" ? negotiated.peerRestart?.preserved : [...this.#awaited];
    this.#keep(
      ({ prefix }) => negotiated.gracefulRestart && (preserved?.includes(prefix.address.family) ?? false),
    );
  }

  /** `ownRestartMs` is for how long routes stay if this side restarts the session. */
  sessionDown(by: Restart | undefined, nowMs: SteadyMs, ownRestartMs: number): void {
    const { families = [], timeMs = 0 } = this.#session?.negotiated.peerRestart ?? {};
    this.#session = undefined;
    if (!by) this.#awaited?.clear();
    this.#restart = by && { by, untilMs: nowMs + (by === "peer" ? timeMs : ownRestartMs) };
    // Routes do not outlast two restarts in a row.
    this.#keep(
      ({ prefix, isStale }) =>
        !isStale && (by === "own" || (by === "peer" && families.includes(prefix.address.family))),
    );
    for (const route of this.routes.values()) route.isStale = true;
    this.refused.clear();
    this.isOverLimit = false;
  }

  /** Ends a restart that takes too long. A router that is back has the same time again to send its routes. */
  tick(nowMs: SteadyMs): void {
    const extraMs = this.#session?.negotiated.peerRestart?.timeMs ?? 0;
    if (!this.#restart || nowMs < this.#restart.untilMs + extraMs) return;
    this.#restart = undefined;
    this.#keep(({ isStale }) => !isStale);
  }

  receive(update: UpdateMessage): void {
    const ended = endOfRibFamily(update);
    const family = ended && familyOf(ended);
    if (family && this.#awaited?.delete(family)) {
      this.#keep(({ prefix, isStale }) => !isStale || prefix.address.family !== family);
    }
    if (!this.#import) return;
    for (const prefix of withdrawnPrefixes(update)) this.#remove(prefixKey(prefix));
    const { nlri, attributes } = update;
    const { NEXT_HOP, MP_REACH_NLRI: reach } = attributes;
    if (NEXT_HOP) this.#add(nlri, [NEXT_HOP], attributes, this.#import);
    if (reach) this.#add(reach.nlri, reach.nextHops, attributes, this.#import);
  }

  /** True if routes were dropped and there is room for them now; the caller then asks the router for all its routes. */
  takeRefresh(nowMs: SteadyMs): boolean {
    const hasRoom = this.isOverLimit && this.routes.size < (this.#import?.limit ?? 0);
    if (!hasRoom || nowMs - this.#refreshedAtMs < refreshEveryMs) return false;
    this.#refreshedAtMs = nowMs;
    this.isOverLimit = false;
    return true;
  }

  #add(
    prefixes: readonly Prefix[],
    nextHops: readonly IpAddress[],
    attributes: PathAttributes,
    { filters, limit }: RouteImport,
  ): void {
    if (!this.#session) return;
    const { localAS, negotiated } = this.#session;
    const { AS_PATH = [], LOCAL_PREF = 100, ORIGIN = "INCOMPLETE", MULTI_EXIT_DISC: med = 0 } = attributes;
    const rank = [-LOCAL_PREF, pathLength(AS_PATH), origins[ORIGIN]];
    const path = { nextHops, rank, med, neighbourAs: AS_PATH[0]?.asns[0], isExternal: negotiated.isExternal };
    const isLoop = AS_PATH.some(({ asns }) => asns.includes(localAS));
    for (const prefix of prefixes) {
      const key = prefixKey(prefix);
      const isFull = this.routes.size >= limit && !this.routes.has(key);
      const code = !matchesFilter(filters, prefix)
        ? "accept.no-match"
        : isLoop
          ? "accept.loop"
          : isFull
            ? "accept.over-limit"
            : undefined;
      this.#remove(key);
      if (code === "accept.over-limit") this.isOverLimit = true;
      if (!code) {
        this.routes.set(key, { prefix, path, isStale: false });
        this.revision++;
      } else if (this.refused.size < refusedMax)
        this.refused.set(key, { prefix, why: reason(code, code === "accept.over-limit" ? { limit } : {}) });
    }
  }

  #remove(key: PrefixKey): void {
    this.refused.delete(key);
    if (this.routes.delete(key)) this.revision++;
  }

  #keep(isKept: (route: ReceivedRoute) => boolean): void {
    for (const [key, route] of this.routes) if (!isKept(route)) this.#remove(key);
  }
}
