import type { SteadyMs } from "#core/time/mod.ts";
import {
  createInformer,
  type EventView,
  eventView,
  type Informer,
  onAnyChange,
  resources,
  sleep,
} from "#k8s/mod.ts";
import type { ApiContext, Spawning } from "../context.ts";

interface Watched {
  readonly events: Informer<EventView>;
  readonly loaded: Promise<unknown>;
  readonly ended: AbortController;
  usedAt: SteadyMs;
}

const watchedMax = 32;
const unusedMs = 300_000;
/** After this time a page is shown without events, and gets them with its next refresh. */
const loadMaxMs = 1_500;

/**
 * Watches the Kubernetes events of the Services whose pages are open in the console. A copy of all events would grow with every
 * Service of the last hour, including deleted ones.
 */
export class ServiceEvents {
  /** The watches, the least recently used first. */
  readonly #watched = new Map<string, Watched>();

  constructor(
    private readonly context: ApiContext & Spawning,
    private readonly changed: () => void,
  ) {}

  /** Watches the Service's events for a while. Resolves when they are known, or the API server takes too long. */
  async load(service: string): Promise<void> {
    const watched = this.#watched.get(service) ?? this.#watch(service);
    watched.usedAt = this.context.clock.steady();
    this.#watched.delete(service);
    this.#watched.set(service, watched);
    const [oldest = ""] = this.#watched.keys();
    if (this.#watched.size > watchedMax) this.#end(oldest);
    await watched.loaded;
  }

  /** The Service's events, the newest first. The list is empty until {@link load} is called. */
  of(service: string): EventView[] {
    return [...(this.#watched.get(service)?.events.values() ?? [])].sort((a, b) => b.at - a.at);
  }

  #watch(service: string): Watched {
    const { client, log, clock, spawn } = this.context;
    const [namespace = "", name] = service.split("/");
    const ended = new AbortController();
    const signal = AbortSignal.any([this.context.signal, ended.signal]);
    const events = createInformer(client, {
      ...{ namespace, log, clock, signal },
      resource: resources.events,
      fieldSelector: `involvedObject.kind=Service,involvedObject.name=${name}`,
      project: eventView,
    });
    const loaded = Promise.race([events.whenAnswered(), sleep(clock, loadMaxMs, signal)]);
    // The first list does not count as a change. Otherwise, with more open pages than watches, pages would keep refreshing each
    // other.
    let isShown = false;
    spawn(loaded.then(() => (isShown = true)));
    onAnyChange(events, () => isShown && this.changed());
    const watched = { events, loaded, ended, usedAt: clock.steady() };
    spawn(this.#endWhenUnused(service, watched, signal));
    return watched;
  }

  async #endWhenUnused(service: string, watched: Watched, signal: AbortSignal): Promise<void> {
    const { clock } = this.context;
    while (!signal.aborted) {
      const leftMs = watched.usedAt + unusedMs - clock.steady();
      if (leftMs > 0) await sleep(clock, leftMs, signal);
      else this.#end(service);
    }
  }

  #end(service: string): void {
    this.#watched.get(service)?.ended.abort();
    this.#watched.delete(service);
  }
}
