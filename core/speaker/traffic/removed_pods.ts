/*
 * Remembers the Pods of dead nodes after Kubernetes has stopped listing them as ready. kube-proxy learns of that later, so the rules
 * must keep choosing for their Services, and their connections have yet to be reset.
 */
import { isEqual } from "#core/equal/mod.ts";
import type { ReadyPods } from "#core/ipam/mod.ts";
import { type SteadyMs, starvedProxyDelayMs } from "#core/time/mod.ts";
import { podsOn } from "../members/pods.ts";
import type { View } from "../part.ts";
import type { ProvidedValues } from "../values.ts";

/**
 * How long a Pod is remembered after the hold-down. A Pod that the controller sets NotReady leaves the endpoints before its
 * connections are reset, and TCP retransmits after 6 and 13 s.
 */
const resetsMs = 10_000;

type RemovalView = View<"avoidedNodes" | "isHoldDownOver" | "holdDownUntilMs">;

interface Removal {
  readonly service: string;
  readonly slice: ReadyPods;
  readonly untilMs: SteadyMs;
}

export class RemovedPods {
  readonly #byService = new Map<string, readonly Removal[]>();
  #all: readonly Removal[] | undefined;
  #expiresAt: SteadyMs = Infinity;

  /** The list is the same object until it changes. */
  get all(): ProvidedValues["removedPods"] {
    this.#all ??= [...this.#byService.values()].flat();
    return this.#all;
  }

  nextDeadline(): SteadyMs {
    return this.#expiresAt;
  }

  /** Takes a Service's ready Pods before and after a change, and returns its removed Pods. */
  update(
    service: string,
    before: readonly ReadyPods[],
    after: readonly ReadyPods[],
    view: RemovalView,
  ): ReadyPods[] {
    const { avoidedNodes, isHoldDownOver, holdDownUntilMs, now } = view;
    const known = this.#byService.get(service) ?? [];
    if (known.length === 0 && (avoidedNodes.size === 0 || before === after)) return [];
    const untilMs = Math.max(
      now.steadyMs + starvedProxyDelayMs,
      isHoldDownOver ? 0 : holdDownUntilMs + resetsMs,
    );
    const listed = after.flatMap((slice) => podsOn(avoidedNodes, slice));
    const removals = [...known, ...before.map((slice) => ({ service, slice, untilMs }))]
      .flatMap((removal) => podsOn(avoidedNodes, removal.slice).map((slice) => ({ ...removal, slice })))
      .filter(({ slice }) => !listed.some((each) => isEqual(each, slice)));
    this.#set(service, removals);
    return removals.map(({ slice }) => slice);
  }

  /** Forgets the Pods whose time is over, and returns their Services. */
  expire(now: SteadyMs): string[] {
    if (now < this.#expiresAt) return [];
    this.#expiresAt = Infinity;
    return [...this.#byService].flatMap(([service, known]) => {
      const left = known.filter(({ untilMs }) => untilMs > now);
      this.#set(service, left);
      return left.length < known.length ? service : [];
    });
  }

  #set(service: string, removals: readonly Removal[]): void {
    // Kubernetes removes the Pods of many Services one after another. Whole seconds let them expire together.
    for (const { untilMs } of removals)
      this.#expiresAt = Math.min(this.#expiresAt, 1_000 * Math.ceil(untilMs / 1_000));
    if (isEqual(removals, this.#byService.get(service) ?? [])) return;
    if (removals.length > 0) this.#byService.set(service, removals);
    else this.#byService.delete(service);
    this.#all = undefined;
  }
}
