import type { SteadyMs } from "#core/time/mod.ts";
import { type CallLimits, type Clock, type KubeClient, KubeError, sleep } from "#k8s/mod.ts";

interface Options {
  client: KubeClient;
  clock: Clock;
  /**
   * The signal of the current term, or undefined outside a term. It is read before each write, and again when the write is sent.
   */
  term(): AbortSignal | undefined;
  /** The time limit of one write, which the API server enforces too. */
  writeMs: number;
}

/**
 * The leader's client. Reads always pass. A write is refused if this replica does not lead, is aborted when its term
 * ends, and has a time limit at the server: when another replica starts to lead, none of our writes can still take
 * effect (docs/decisions/011-elect-one-controller-by-a-lease.md).
 */
export class LeaderClient implements KubeClient {
  readonly #options: Options;
  readonly #underWay = new Set<Promise<unknown>>();
  /** Until this time, a write that got no answer may still be carried out. */
  #doubtUntil: SteadyMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(options: Options) {
    this.#options = options;
  }

  readonly get: KubeClient["get"] = (...given) => this.#options.client.get(...given);
  readonly list: KubeClient["list"] = (...given) => this.#options.client.list(...given);
  readonly pages: KubeClient["pages"] = (...given) => this.#options.client.pages(...given);
  readonly watch: KubeClient["watch"] = (...given) => this.#options.client.watch(...given);
  readonly review: KubeClient["review"] = (...given) => this.#options.client.review(...given);

  readonly create: KubeClient["create"] = (resource, object, options) =>
    this.#write((limits) => this.#options.client.create(resource, object, { ...options, ...limits }));

  readonly patch: KubeClient["patch"] = (resource, target, type, body, options) =>
    this.#write((limits) =>
      this.#options.client.patch(resource, target, type, body, { ...options, ...limits }),
    );

  readonly remove: KubeClient["remove"] = (resource, name, namespace) =>
    this.#write((limits) => this.#options.client.remove(resource, name, namespace, limits));

  /** Refuses new writes and waits for those under way. Resolves with false if one of them may still be carried out afterwards. */
  async close(limitMs: number): Promise<boolean> {
    const { clock } = this.#options;
    this.#isClosed = true;
    const late = new AbortController();
    await Promise.race([Promise.allSettled(this.#underWay), sleep(clock, limitMs, late.signal)]);
    late.abort();
    return this.#underWay.size === 0 && clock.steady() >= this.#doubtUntil;
  }

  async #write<T>(send: (limits: CallLimits) => Promise<T>): Promise<T> {
    const { term, writeMs, clock } = this.#options;
    this.#mayGo();
    const write = send({ timeoutMs: writeMs, mayGo: () => this.#mayGo(), signal: term() });
    this.#underWay.add(write);
    try {
      return await write;
    } catch (error) {
      // After a server timeout (5xx), the outcome is unknown too.
      const isRefused = error instanceof KubeError && error.code < 500;
      if (!isRefused && !(error instanceof NotLeadingError)) this.#doubtUntil = clock.steady() + writeMs;
      throw error;
    } finally {
      this.#underWay.delete(write);
    }
  }

  #mayGo(): void {
    if (this.#isClosed || !this.#options.term()) throw new NotLeadingError();
  }
}

/** A write by a replica that does not lead, or no longer leads. */
export class NotLeadingError extends Error {
  constructor() {
    super("this replica of the controller does not lead");
    this.name = "NotLeadingError";
  }
}
