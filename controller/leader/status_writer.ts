/** Writes the allocated addresses to the status of Services. */
import type { ServiceAllocations } from "#core/ipam/mod.ts";
import {
  type Decision,
  dhcpClientAnnotation,
  onRemovalAnnotation,
  poolAnnotation,
  takenOverAnnotation,
} from "#core/ipam/mod.ts";
import {
  backoffMs,
  hasCode,
  type Informer,
  isOlderVersion,
  KubeError,
  type KubeObject,
  resources,
  type VersionedService,
} from "#k8s/mod.ts";
import type { ApiContext } from "../context.ts";
import { Releases } from "./releases.ts";

/** The Services as they are stored, and as they should be. */
export interface ServiceSources extends Omit<ApiContext, "namespace"> {
  readonly services: Pick<Informer<VersionedService>, "get">;
  readonly allocations: Pick<ServiceAllocations, "decision">;
}

interface Hooks {
  /** What has to happen before the Service is written. */
  ready?(service: string): Promise<void> | undefined;
  /** Whether to skip the write. A hook that returns true must queue the Service again later. */
  isPaused?(service: string): boolean;
  failed(): void;
}

export const statusFieldManager = "metallb-controller";

/** The number of concurrent writes that a busy API server accepts from one client without queueing. */
export const writersMax = 8;
/** After this many writes, those that the watch has delivered are forgotten. */
const sweepEvery = 256;

/**
 * How long a write waits for the watch to deliver the previous one. If the watch is even slower, the write only gets a conflict.
 */
const watchLagMaxMs = 5_000;

/**
 * Writes the decided status and annotations of Services, with one PATCH of services/status each. The PATCH has the
 * resourceVersion that the decision is based on, so a change by another client in between is a conflict and is not
 * overwritten. Failed writes are retried with bounded backoff, always with the latest decision.
 */
export class StatusWriter {
  readonly #due = new Set<string>();
  /** This iterator never reaches the end. A new one would first step over the places of all deleted entries. */
  readonly #oldestDue = this.#due.values();
  readonly #busy = new Set<string>();
  readonly #again = new Set<string>();
  readonly #failures = new Map<string, { count: number; cancel: () => void }>();
  /** The resourceVersion of our last write until the watch delivers it. An older copy must not be the base of a write. */
  readonly #written = new Map<string, string>();
  readonly #releases: Releases;

  constructor(
    private readonly context: ServiceSources,
    private readonly hooks: Hooks,
  ) {
    this.#releases = new Releases(context);
  }

  /** The number of Services with a write that is due, under way or waiting for a retry. */
  get pending(): number {
    return this.#due.size + this.#busy.size + this.#failures.size;
  }

  /** Whether more writes are due than are sent at a time. */
  get isBehind(): boolean {
    return this.#due.size > writersMax;
  }

  enqueue(service: string): void {
    this.#releases.noteHolder(service, this.context.services.get(service)?.ingress ?? []);
    if (this.#busy.has(service)) {
      this.#again.add(service);
      return;
    }
    this.#failures.get(service)?.cancel();
    this.#due.add(service);
    this.#pump();
  }

  /** Drops the pending write of a Service that was deleted. */
  forget(service: string): void {
    this.#failures.get(service)?.cancel();
    this.#failures.delete(service);
    this.#written.delete(service);
    this.#due.delete(service);
  }

  #pump(): void {
    while (this.#due.size > 0 && this.#busy.size < writersMax && !this.context.signal.aborted) {
      const service = this.#oldestDue.next().value as string;
      this.#due.delete(service);
      this.#busy.add(service);
      this.#write(service).finally(() => {
        this.#busy.delete(service);
        if (this.#again.delete(service)) this.enqueue(service);
        else this.#pump();
      });
    }
  }

  async #write(service: string): Promise<void> {
    const { services, allocations } = this.context;
    // Lets the other decisions of this turn be queued: one of them may release the address.
    await Promise.resolve();
    const awaited = this.hooks.ready?.(service);
    if (awaited) await awaited;
    const decision = allocations.decision(service);
    const seen = services.get(service);
    if (!decision?.needsWrite || !seen || this.hooks.isPaused?.(service)) return this.#settle(service);
    const written = this.#written.get(service);
    if (written !== undefined && isOlderVersion(seen.resourceVersion, written))
      return this.#awaitWatch(service, written);
    this.#written.delete(service);
    if (!this.#releases.mustWait(decision, seen)) return this.#patch(decision, seen);
    // Two Services that swap their addresses would wait for each other, so after one pause a Service releases its own.
    const kept = seen.ingress.filter((address) => decision.addresses.includes(address));
    if (this.#failures.has(service) && kept.length < seen.ingress.length)
      await this.#patch({ ...decision, addresses: kept }, seen);
    this.#retry(service, (count) => backoffMs(count, 1));
  }

  async #patch(decision: Decision, seen: VersionedService): Promise<void> {
    const { services, client, log } = this.context;
    const { service } = decision;
    const { namespace, name } = seen;
    this.#releases.noteHolder(service, decision.addresses);
    const patch = statusPatch(decision, seen);
    let answer: KubeObject;
    // Only the request is retried. An exception elsewhere is a bug, and ends the process.
    try {
      const target = { namespace, name, subresource: "status" } as const;
      const options = { fieldManager: statusFieldManager };
      answer = await client.patch(resources.services, target, "merge", patch, options);
    } catch (error) {
      return this.#fail(service, error);
    }
    const { resourceVersion } = answer.metadata;
    if (resourceVersion && services.get(service)) this.#remember(service, resourceVersion);
    log.info("service updated", { service, ips: decision.addresses, pool: decision.pool });
    this.#settle(service);
  }

  /**
   * The watch normally delivers our own write, which queues the Service again if needed. It does not if a restore of etcd undid
   * the write.
   */
  #awaitWatch(service: string, written: string): void {
    this.#settle(service);
    this.context.clock.after(watchLagMaxMs, () => {
      if (this.#written.get(service) !== written) return;
      this.#written.delete(service);
      this.enqueue(service);
    });
  }

  #remember(service: string, resourceVersion: string): void {
    this.#written.set(service, resourceVersion);
    if (this.#written.size % sweepEvery > 0) return;
    for (const [key, written] of this.#written)
      if (this.context.services.get(key)?.resourceVersion === written) this.#written.delete(key);
  }

  #settle(service: string): void {
    this.#failures.delete(service);
  }

  #fail(service: string, error: unknown): void {
    const { log, clock, signal } = this.context;
    if (signal.aborted) return;
    if (hasCode(error, 404)) {
      this.#settle(service);
      return;
    }
    const count = (this.#failures.get(service)?.count ?? 0) + 1;
    const isConflict = hasCode(error, 409);
    if (isConflict) log.debug("service changed meanwhile, deciding again", { service });
    else {
      this.hooks.failed();
      log.warn("cannot update service", { service, attempt: count, error: String(error) });
    }
    const retryAfterMs = error instanceof KubeError ? (error.retryAfterMs ?? 0) : 0;
    this.#retry(service, () => Math.max(backoffMs(count, clock.random()), retryAfterMs));
  }

  #retry(service: string, delayMs: (count: number) => number): void {
    const before = this.#failures.get(service);
    before?.cancel();
    const count = (before?.count ?? 0) + 1;
    const cancel = this.context.clock.after(delayMs(count), () => {
      this.#due.add(service);
      this.#pump();
    });
    this.#failures.set(service, { count, cancel });
  }
}

/** RFC 7396: null removes a field. An empty ingress list equals a missing one; the API server sets `ipMode`. */
function statusPatch(decision: Decision, seen: VersionedService): object {
  const pool = decision.addresses.length > 0 ? decision.pool : undefined;
  const wanted: Record<string, string | undefined> = {
    [poolAnnotation]: pool,
    [onRemovalAnnotation]: decision.outlivesPool ? "keep" : undefined,
    [takenOverAnnotation]: undefined,
    [dhcpClientAnnotation]: decision.dhcpClient ?? seen.annotations[dhcpClientAnnotation],
  };
  let annotations: Record<string, string | null> | undefined;
  for (const name in wanted) {
    if (seen.annotations[name] === wanted[name]) continue;
    annotations ??= {};
    annotations[name] = wanted[name] ?? null;
  }
  const { resourceVersion } = seen;
  return {
    metadata: annotations ? { resourceVersion, annotations } : { resourceVersion },
    status: {
      loadBalancer: {
        ingress: decision.addresses.length > 0 ? decision.addresses.map((ip) => ({ ip })) : null,
      },
    },
  };
}
