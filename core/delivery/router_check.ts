import type { SteadyMs } from "#core/time/mod.ts";
import type { RoundPart } from "./trial.ts";
import type { NotForwarded, RouterPath, ServiceCheck, Target } from "./types.ts";

/*
 * Whether a router uses the routes that it was sent; BGP does not tell. A SYN for a Service goes to the router's MAC. If
 * the router forwards it, a node replies, or the SYN comes back to this one.
 *
 * Silence counts only if two other SYNs are answered at the same time: one through the router to another node, because a
 * firewall may refuse to route within the LAN, and one for the Service without the router. The result moves nothing.
 */

/** A router needs a moment to install a new route. */
const firstAfterMs = 3_000;
const againAfterMs = { forwarded: 60_000, missed: 3_500 };
const missesToFail = 3;
/** Fewer than a burst, for which the sender takes new ports. */
const syns = 3;
/** Of one pool. A policy that refuses a single address is not found. */
const addressesMax = 2;
const routersPerRoundMax = 2;

/** A Service that passes the delivery check, with the port that answers. */
export interface Passing {
  readonly check: ServiceCheck;
  readonly port: number;
}

/** One router, for the addresses of one pool and family. */
interface Router {
  dueAt: SteadyMs;
  misses: number;
  tried?: NotForwarded;
  /** Which SYNs of the current round got a reply. */
  replies?: Set<"service" | "router" | "direct">;
}

export class RouterCheck {
  readonly #routers = new Map<string, Router>();

  get notForwarded(): NotForwarded[] {
    return [...this.#routers.values()].flatMap(
      ({ misses, tried }) => (misses >= missesToFail && tried) || [],
    );
  }

  /** The tries for the routers that are due. */
  begin(passing: readonly Passing[], now: SteadyMs): RoundPart[] {
    const paths = passing.flatMap((each) => (each.check.routers ?? []).map((path) => ({ ...each, path })));
    const byKey = Map.groupBy(paths, ({ path }) => path.key);
    for (const key of this.#routers.keys()) if (!byKey.has(key)) this.#routers.delete(key);
    const parts: RoundPart[][] = [];
    for (const [key, all] of byKey) {
      const router = this.#routers.get(key) ?? { dueAt: now + firstAfterMs, misses: 0 };
      this.#routers.set(key, router);
      if (now >= router.dueAt && parts.length < routersPerRoundMax)
        parts.push(partsOf(router, all.slice(0, addressesMax)));
    }
    return parts.flat();
  }

  /** Evaluates the round. */
  end(now: SteadyMs): void {
    for (const router of this.#routers.values()) {
      const { replies } = router;
      if (!replies) continue;
      const isMissed = replies.has("router") && replies.has("direct") && !replies.has("service");
      // A lost message does not end a verdict at once.
      const isKnown = isMissed || replies.has("service");
      router.misses = isKnown
        ? isMissed
          ? Math.min(router.misses + 1, 2 * missesToFail)
          : 0
        : Math.max(0, router.misses - 1);
      router.dueAt = now + (router.misses > 0 ? againAfterMs.missed : againAfterMs.forwarded);
      router.replies = undefined;
    }
  }
}

function partsOf(router: Router, all: readonly (Passing & { path: RouterPath })[]): RoundPart[] {
  const replies: NonNullable<Router["replies"]> = new Set();
  router.replies = replies;
  const part = (name: "service" | "router" | "direct", target: Target, by?: string): RoundPart => ({
    by,
    tries: { target, syns, acks: 0 },
    record(tally) {
      if (tally && tally.answered + tally.refused + tally.elsewhere > 0) replies.add(name);
    },
  });
  return all.flatMap(({ check: { service, address, askers }, port, path: { peer, toNode } }, index) => {
    const toService = part("service", { ...toNode, address, port });
    const [asker] = askers;
    if (index > 0 || !asker) return toService;
    router.tried = { peer, service, address };
    const direct = asker.target.macs.length > 0 ? { ...asker.target, port } : asker.target;
    return [toService, part("router", toNode), part("direct", direct, asker.node)];
  });
}
