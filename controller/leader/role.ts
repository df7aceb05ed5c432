import type { SteadyMs } from "#core/time/mod.ts";
import { type ControllerCaches, type EventRecorder, whenAllocatable } from "#k8s/mod.ts";
import { Configuration } from "../configuration.ts";
import type { Context } from "../context.ts";
import { provideMemberlistSecret } from "../memberlist_secret.ts";
import type { ControllerMetrics } from "../metrics.ts";
import type { ControllerOptions } from "../options.ts";
import { followLeaderFindings } from "../reading/leader_findings.ts";
import { ConfigurationEvents } from "./configuration_events.ts";
import { startDuties } from "./duties.ts";
import { fence } from "./fence.ts";
import type { Leadership } from "./leadership.ts";

/**
 * Turns a standby into the leader and back. Before the first decision of a term, every copy that allocation depends on
 * is listed again after the Lease was taken: the former leader had stopped by then, so the list includes its last write
 * (docs/decisions/011-elect-one-controller-by-a-lease.md).
 */
export class LeaderRole {
  readonly #configuration: Configuration;
  /** Aborts when this replica stops being a standby. */
  #standby = new AbortController();
  #recorder: EventRecorder | undefined;

  constructor(
    private readonly context: Context,
    private readonly options: ControllerOptions,
    private readonly leadership: Leadership,
    private readonly metrics: ControllerMetrics,
  ) {
    this.#configuration = new Configuration(context);
  }

  run(): void {
    const { context, options, leadership } = this;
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

  /** Resolves when the events of the last term are sent. */
  async flush(): Promise<void> {
    await this.#recorder?.flush();
  }

  async #becomeLeader(signal: AbortSignal, since: SteadyMs): Promise<void> {
    const { options, leadership, metrics } = this;
    const context = { ...this.context, client: leadership.client, signal };
    const { caches, loop, log, clock } = context;
    if (signal.aborted) return;
    await Promise.race([fresh(caches, since), aborted(signal)]);
    const mark = options.isWebhookOnly || signal.aborted ? undefined : leadership.fence;
    if (mark !== undefined) await fence(context, options.loadBalancerClass, mark);
    if (signal.aborted) return;
    this.#standby.abort();
    this.#recorder = startDuties(context, options, this.#configuration, metrics, leadership);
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
    const { context, options, leadership } = this;
    if (leadership.leads || context.signal.aborted) return;
    this.#standby.abort();
    this.#standby = new AbortController();
    const standby = { ...context, signal: AbortSignal.any([context.signal, this.#standby.signal]) };
    new ConfigurationEvents(standby);
    this.#configuration.start("standby");
    if (options.isWebhookOnly) return;
    context.loop.send({ type: "role", role: "standby" });
    if (!options.isShadow) followLeaderFindings(standby);
  }
}

/**
 * Services with their addresses, pools, and the namespaces that pools select. If namespaces may not be listed,
 * allocation still works.
 */
async function fresh({ services, pools, namespaces }: ControllerCaches, since: SteadyMs): Promise<void> {
  const copies = namespaces.synced ? [services, pools, namespaces] : [services, pools];
  await Promise.all(copies.map((copy) => copy.freshSince(since)));
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
}
