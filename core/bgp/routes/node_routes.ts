import { isEqual } from "#core/equal/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { BgpAnnouncement, BgpRoute, RouteChange } from "./service_routes.ts";

/** Changes of weights are collected for this long, so that a rollout sends the router few UPDATEs. */
export const weightBatchMs = 5_000;

/** The routes of each Service on this node, as last decided. */
export class NodeRoutes {
  readonly #routes = new Map<string, readonly BgpRoute[]>();
  /** Services whose weight has changed, and nothing else. */
  readonly #batch = new Map<string, readonly BgpRoute[]>();
  #batchAtMs: SteadyMs = 0;

  get isEmpty(): boolean {
    return this.#routes.size === 0;
  }

  /** When {@link takeBatch} has something. */
  get nextBatchAtMs(): SteadyMs | undefined {
    return this.#batch.size > 0 ? this.#batchAtMs : undefined;
  }

  /** Stores the result and returns the change, if there is one that cannot wait. */
  set(
    service: string,
    { routes: after, blocked }: BgpAnnouncement,
    nowMs: SteadyMs,
  ): RouteChange | undefined {
    const before = this.#routes.get(service) ?? [];
    if (this.#batch.size === 0) this.#batchAtMs = nowMs + weightBatchMs;
    this.#batch.delete(service);
    if (!isEqual(before.map(exceptWeight), after.map(exceptWeight)))
      return this.#store({ service, before, after, blocked });
    if (before.some(({ steering }, at) => steering?.weight !== after[at]?.steering?.weight))
      this.#batch.set(service, after);
    return undefined;
  }

  takeBatch(nowMs: SteadyMs): RouteChange[] {
    if (nowMs < this.#batchAtMs) return [];
    const changes = Array.from(this.#batch, ([service, after]) =>
      this.#store({ service, before: this.#routes.get(service) ?? [], after }),
    );
    this.#batch.clear();
    return changes;
  }

  #store(change: RouteChange): RouteChange {
    if (change.after.length > 0) this.#routes.set(change.service, change.after);
    else this.#routes.delete(change.service);
    return change;
  }
}

function exceptWeight({ prefix, localPref, steering, peers, withdrawnFrom, communities }: BgpRoute): unknown {
  const { asPathPrepend, med, weight, isFallback } = steering ?? {};
  return [prefix, localPref, peers, withdrawnFrom, communities, asPathPrepend, med, !weight, isFallback];
}
