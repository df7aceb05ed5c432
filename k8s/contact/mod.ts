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
} from "#core/cluster/mod.ts";
import type { Logger } from "../logger.ts";
import type { ContactListener } from "../transport.ts";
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

type Called = Parameters<ContactListener["denied"]>[0];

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

  isDenied(called: Called): boolean {
    return this.#denials.has(keyOf(called));
  }

  denied(called: Called, { message }: KubeError, repeat: () => Promise<unknown>): void {
    const key = keyOf(called);
    const [verb = "", resource = ""] = key.split(" ");
    if (this.#denials.has(key) || this.#denials.size >= denialsMax) return;
    this.#denials.set(key, { verb, resource, since: this.#options.clock.now(), message });
    if (optional.has(key)) {
      this.#options.log.info("an optional right is missing", { verb, resource });
      return;
    }
    const { why } = effectOfMissingRight(this.#options.part, verb, resource);
    this.#options.log.warn("a right is missing", { verb, resource, effect: why, error: message });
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

  allowed(called: Called): void {
    if (this.#denials.size === 0) return;
    const key = keyOf(called);
    if (!this.#denials.delete(key)) return;
    const [verb, resource] = key.split(" ");
    this.#options.log.info("a missing right was granted", { verb, resource });
    this.#options.changed();
  }
}

/** `create events`, as a Role writes it. */
function keyOf({ verb, resource }: Called): string {
  return `${verbs[verb] ?? verb.toLowerCase()} ${resource}`;
}
