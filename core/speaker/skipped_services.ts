import type { SkippedService } from "#core/cluster/mod.ts";
import type { SpeakerAction } from "./events.ts";

const errorLengthMax = 500;

/**
 * Keeps an exception that a single Service causes from stopping a whole part of the speaker. The part leaves that
 * Service out until the Service, its endpoints or the configuration change, and continues with the others.
 */
export class SkippedServices {
  /** The message of each skipped Service's exception. */
  readonly #errors = new Map<string, string>();
  /** The Services whose stack is in the log. They stay here through retries, so that busy endpoints do not fill the log. */
  readonly #logged = new Set<string>();

  /** If more than `servicesMax` Services throw, the part itself is broken, and {@link attempt} lets the exception through. */
  constructor(
    private readonly feature: string | undefined = undefined,
    private readonly actions: SpeakerAction[] = [],
    private readonly servicesMax = Infinity,
  ) {}

  get size(): number {
    return this.#errors.size;
  }

  has(service: string): boolean {
    return this.#errors.size > 0 && this.#errors.has(service);
  }

  keys(): Iterable<string> {
    return this.#errors.keys();
  }

  /** Runs work that concerns only these Services. Returns undefined if one of them is skipped, or if the work throws. */
  attempt<Result>(services: readonly string[], work: () => Result): Result | undefined {
    if (services.some((service) => this.has(service))) return undefined;
    try {
      return work();
    } catch (error) {
      if (this.#errors.size >= this.servicesMax) throw error;
      for (const service of services) this.#skip(service, error);
      return undefined;
    }
  }

  retry(service: string, { isDeleted = false } = {}): void {
    this.#errors.delete(service);
    if (isDeleted) this.#logged.delete(service);
  }

  retryAll(): void {
    this.#errors.clear();
  }

  list(): SkippedService[] {
    return Array.from(this.#errors, ([service, error]) => ({ service, error, feature: this.feature }));
  }

  #skip(service: string, error: unknown): void {
    const { message, stack } = error instanceof Error ? error : new Error(String(error));
    this.#errors.set(service, message.slice(0, errorLengthMax));
    if (this.#logged.has(service)) return;
    this.#logged.add(service);
    this.actions.push({
      do: "log",
      level: "error",
      message: "a Service is skipped because of a bug, and is tried again when it changes",
      fields: { service, feature: this.feature, error: message, stack },
    });
  }
}
