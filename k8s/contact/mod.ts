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

import { type Clock, sleep } from "#clock/mod.ts";
import {
  type ComponentName,
  effectOfMissingRight,
  type MissingRight,
  otherConfigResources,
  type Right,
} from "#core/cluster/mod.ts";
import type { Logger } from "../logger.ts";
import type { ContactListener, NeededRight } from "../transport.ts";
import type { KubeError } from "../types.ts";
import { CachedState } from "./cached_state.ts";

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

const verbs: Readonly<Record<string, string>> = { POST: "create", PUT: "update" };
/** Many times the number of rules in our roles. */
const denialsMax = 256;
/** How often a refused GET is sent again. */
const repeatEveryMs = 30_000;

/**
 * For the `Ready` condition, the published reports of speakers, and the record of incidents. MetalLB's roles lack
 * them, and everything else works.
 */
const optional: ReadonlySet<string> = new Set([
  ...otherConfigResources.map((kind) => `patch ${kind}/status`),
  "patch configurationstates",
  "get configmaps",
  "patch configmaps",
]);

export class ApiContact extends CachedState implements ContactListener {
  readonly #options: Options;
  /** The rights that are missing now: added when a request is denied, removed when the same kind of request is allowed. */
  readonly #denials = new Map<string, MissingRight>();

  constructor(options: Options) {
    const { part, log, clock, signal, changed } = options;
    super({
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
    this.#options = options;
  }

  denials(): MissingRight[] {
    return [...this.#denials.values()].filter((denial) => !optional.has(keyOf(denial)));
  }

  isDenied(called: NeededRight): boolean {
    return this.#denials.has(keyOf(called));
  }

  denied(called: NeededRight, { message }: KubeError, repeat: () => Promise<unknown>): void {
    const key = keyOf(called);
    const right = rightOf(called);
    if (this.#denials.has(key) || this.#denials.size >= denialsMax) return;
    this.#denials.set(key, { ...right, since: this.#options.clock.now(), message });
    if (optional.has(key)) {
      this.#options.log.info("an optional right is missing", right);
      return;
    }
    const { why } = effectOfMissingRight(this.#options.part, right);
    this.#options.log.warn("a right is missing", { ...right, effect: why, error: message });
    this.#options.changed();
    if (called.verb === "GET") void this.#repeatUntilAllowed(key, repeat);
  }

  /** Some objects are read only at the start. Their right would otherwise count as missing until the process restarts. */
  async #repeatUntilAllowed(key: string, repeat: () => Promise<unknown>): Promise<void> {
    const { clock, signal } = this.#options;
    const denial = this.#denials.get(key);
    for (;;) {
      await sleep(clock, repeatEveryMs, signal);
      if (signal.aborted || this.#denials.get(key) !== denial) return;
      // The transport calls `allowed` if the request passes.
      await repeat().catch(() => {});
    }
  }

  allowed(called: NeededRight): void {
    if (this.#denials.size === 0) return;
    if (!this.#denials.delete(keyOf(called))) return;
    this.#options.log.info("a missing right was granted", rightOf(called));
    this.#options.changed();
  }
}

/** Returns the right as a Role writes it. Each watched ConfigMap has a rule of its own, and serves another feature. */
function rightOf({ verb, resource, name }: NeededRight): Right {
  const right = { verb: verbs[verb] ?? verb.toLowerCase(), resource };
  return resource === "configmaps" && name ? { ...right, name } : right;
}

/** For example `create events`. */
function keyOf(called: NeededRight): string {
  return Object.values(rightOf(called)).join(" ");
}
