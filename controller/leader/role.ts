import type { SteadyMs } from "#core/time/mod.ts";
import { type ControllerCaches, whenAllocatable } from "#k8s/mod.ts";
import { Configuration } from "../configuration.ts";
import { type ControllerContext, leaderFeatures, standbyFeatures } from "../features/mod.ts";
import { provideMemberlistSecret } from "../memberlist_secret.ts";
import { writeDecisions } from "./allocation.ts";
import { fence } from "./fence.ts";
import type { Leadership } from "./leadership.ts";
import { StatusWriter } from "./status_writer.ts";

/**
 * Turns a standby into the leader and back. Before the first decision of a term, every resource that allocation depends on is
 * listed again after the Lease was taken. The former leader had stopped by then, so the list includes its last write
 * (docs/decisions/011-elect-one-controller-by-a-lease.md).
 */
export class LeaderRole {
  readonly #configuration: Configuration;
  /** Aborts when this replica stops being a standby. */
  #standby = new AbortController();

  constructor(
    private readonly context: ControllerContext,
    private readonly leadership: Leadership,
  ) {
    this.#configuration = new Configuration(context);
  }

  run(): void {
    const { context, leadership } = this;
    const { options } = context;
    if (options.memberlistSecret && !options.isShadow)
      void provideMemberlistSecret(options.memberlistSecret, context);
    const complete = whenAllocatable(context.caches);
    const backUp = (): void => void complete.then(() => this.#becomeStandby());
    backUp();
    leadership.onTerm((term, since) => {
      term.addEventListener("abort", backUp);
      void complete.then(() => this.#becomeLeader(AbortSignal.any([term, context.signal]), since));
    });
  }

  async #becomeLeader(signal: AbortSignal, since: SteadyMs): Promise<void> {
    const { leadership } = this;
    const context = { ...this.context, client: leadership.client, signal };
    const { options, features, caches, loop, log, clock } = context;
    if (signal.aborted) return;
    await Promise.race([fresh(caches, since), aborted(signal)]);
    const fenceTerm = options.isWebhookOnly || signal.aborted ? undefined : leadership.fence;
    if (fenceTerm !== undefined) await fence(context, options.loadBalancerClass, fenceTerm);
    if (signal.aborted) return;
    this.#standby.abort();
    const writer = statusWriterOf(context);
    writeDecisions(context, writer);
    features.start(leaderFeatures, { ...context, writer, configuration: this.#configuration });
    this.#configuration.start("leader");
    if (options.isWebhookOnly) return;
    loop.send({ type: "role", role: "leader" });
    const afterMs = Math.round(clock.steady() - since);
    log.info("caches complete, allocating", {
      services: caches.services.size,
      pools: caches.pools.size,
      afterMs,
    });
  }

  /** A standby shows the leader's decisions and writes nothing. */
  #becomeStandby(): void {
    const { context, leadership } = this;
    if (leadership.leads || context.signal.aborted) return;
    this.#standby.abort();
    this.#standby = new AbortController();
    const standby = { ...context, signal: AbortSignal.any([context.signal, this.#standby.signal]) };
    context.features.start(standbyFeatures, standby);
    this.#configuration.start("standby");
    if (!context.options.isWebhookOnly) context.loop.send({ type: "role", role: "standby" });
  }
}

function statusWriterOf(context: ControllerContext): StatusWriter {
  const { caches, loop, features, metrics } = context;
  return new StatusWriter(
    { ...context, services: caches.services, allocations: loop.state.allocations },
    {
      ready: (service) => features.call("other-writers", (writers) => writers.lookUp(service)),
      isPaused: (service) => features.call("other-writers", (writers) => writers.isPaused(service)) ?? false,
      failed: () => metrics.updateErrors.inc(),
    },
  );
}

/**
 * Waits for new lists of the Services, the pools, and the namespaces that pools select. If namespaces may not be listed,
 * allocation still works.
 */
async function fresh({ services, pools, namespaces }: ControllerCaches, since: SteadyMs): Promise<void> {
  const copies = namespaces.synced ? [services, pools, namespaces] : [services, pools];
  await Promise.all(copies.map((copy) => copy.freshSince(since)));
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
}
