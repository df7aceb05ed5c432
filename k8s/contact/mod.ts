/**
 * A component's contact with the API server: whether it answers, and which rights are missing.
 *
 * ```ts
 * const contact = new ApiContact({ part: "speaker", log, clock, signal, changed: () => {} });
 * const { client, ask } = await connectKubernetes({ userAgent, contact });
 * contact.monitor(Object.values(informers), ask);
 * contact.cachedSince; // undefined, or since when the local copies may be out of date
 * ```
 */

import type { Clock } from "#clock/mod.ts";
import type { ComponentName } from "#core/cluster/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Logger } from "../logger.ts";
import type { ContactListener } from "../transport.ts";
import type { KubeError } from "../types.ts";
import { CachedState, type WatchedCopy } from "./cached_state.ts";
import { type Denial, Denials } from "./missing_rights.ts";

export type { Denial } from "./missing_rights.ts";

interface Options {
  readonly part: ComponentName;
  readonly log: Logger;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** {@link ApiContact.cachedSince} or {@link ApiContact.denials} has changed. */
  changed(): void;
}

/** Longer than the silence at rest: the Lease is renewed every 12 s, and watches get a bookmark each minute. */
const quietMs: Readonly<Record<ComponentName, number>> = { controller: 13_000, speaker: 70_000 };

type Called = Parameters<ContactListener["denied"]>[0];

export class ApiContact implements ContactListener {
  readonly #cached: CachedState;
  readonly #denials: Denials;

  constructor({ part, log, clock, signal, changed }: Options) {
    this.#denials = new Denials(part, log, clock, changed);
    this.#cached = new CachedState({
      clock,
      signal,
      quietMs: quietMs[part],
      changed: () => {
        const { cachedSince, problem } = this;
        if (cachedSince === undefined) log.info("the API server is back");
        else
          log.warn("running on cached state", { since: new Date(cachedSince).toISOString(), error: problem });
        changed();
      },
    });
  }

  /** Since when the local copies may be out of date; undefined while they are live. */
  get cachedSince(): WallMs | undefined {
    return this.#cached.since;
  }

  get problem(): string | undefined {
    return this.#cached.problem;
  }

  /** The rights that are missing. */
  denials(): Denial[] {
    return this.#denials.list();
  }

  monitor(copies: Iterable<WatchedCopy>, ask: () => Promise<unknown>): void {
    this.#cached.monitor(copies, ask);
  }

  answered(): void {
    this.#cached.answered();
  }

  isDenied(called: Called): boolean {
    return this.#denials.has(called);
  }

  denied(called: Called, error: KubeError): void {
    this.#denials.denied(called, error);
  }

  allowed(called: Called): void {
    this.#denials.allowed(called);
  }
}
