/** Leader election among the controller's replicas, by a Kubernetes Lease. */
import type { LeadershipView } from "#core/report/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  ignoreMissing,
  type KubeClient,
  LeaseElector,
  ownPod,
  type PodState,
  podOf,
  resources,
  sleep,
  timingOf,
} from "#k8s/mod.ts";
import type { ApiContext } from "../context.ts";
import { LeaderClient } from "./term_client.ts";

/** The settings of leader election. */
export interface LeaderElection {
  /** The duration of the Lease. It takes this long to replace a leader that has crashed. */
  readonly leaseMs: number;
  /** The Deployment of the replicas, if its name is known. Its replica count is needed if Leases are forbidden. */
  readonly deployment?: string;
  /** The number of replicas outside that Deployment. */
  readonly otherReplicas?: number;
}

interface Options {
  /** The name of this Pod, or of this machine. */
  readonly podName: string;
  /** This is undefined if there is just one replica, which leads without a Lease. */
  readonly election: LeaderElection | undefined;
  /** With `--shadow`, this replica never leads. */
  readonly neverLeads?: boolean;
}

export const leaseName = "metallb-controller";
/** Startup waits at most this long for the Lease, because the API server may be unreachable. */
const startWaitMs = 1_000;
/** A shutdown waits this long for writes that are under way, within the Pod's termination grace period. */
const drainMs = 1_000;
/** The time limit of a write if no other replica can take over. */
const soleWriteMs = 10_000;
/** The length limit of the error in the Lease. A webhook's refusal can be long, and must not keep the Lease from being renewed. */
const errorLengthMax = 1_000;

/**
 * Knows whether this replica is the leader, and so may write. It leads in terms: each starts with {@link onTerm} and ends with
 * the signal given there. Writes go through {@link client}, which refuses them outside a term.
 */
export class Leadership {
  readonly client: LeaderClient;
  readonly #elector: LeaseElector | undefined;
  readonly #sole = new AbortController();
  readonly #changes = new Set<() => void>();
  #begin: (term: AbortSignal, since: SteadyMs) => void = () => {};
  #term: AbortSignal | undefined;
  #since: SteadyMs = 0;
  /** Whether the Deployment has one replica; read when this one starts to wait or to lead. */
  #isOnly = false;
  #isWaiting = false;

  constructor(
    private readonly context: ApiContext,
    private readonly options: Options,
  ) {
    const { client, clock } = context;
    const { election, neverLeads } = options;
    const timing = election && !neverLeads ? timingOf(election.leaseMs) : undefined;
    if (neverLeads) this.#sole.abort();
    this.#elector = timing && this.#electorWith(timing);
    this.client = new LeaderClient({
      ...{ client, clock },
      term: () => this.#currentTerm(),
      writeMs: timing?.writeMs ?? soleWriteMs,
    });
    this.#elector?.onChange(() => this.#changed());
  }

  get leads(): boolean {
    return this.#currentTerm() !== undefined;
  }

  /**
   * Calls back when this replica starts to lead, at once if it leads already, with the term's signal and its start by
   * the steady clock.
   */
  onTerm(begin: (term: AbortSignal, since: SteadyMs) => void): void {
    this.#begin = begin;
    const term = this.#currentTerm();
    if (term && term === this.#term) begin(term, this.#since);
  }

  /** Calls back when this replica starts or stops leading, or the leader changes, until the signal aborts. */
  onChange(listener: () => void, signal?: AbortSignal): void {
    if (signal?.aborted) return;
    this.#changes.add(listener);
    signal?.addEventListener("abort", () => this.#changes.delete(listener), { once: true });
  }

  /** This replica's identity while it holds the Lease, and the last other holder. */
  get holders(): { own: string | undefined; other: LeaseElector["other"] } {
    return { own: this.leads ? this.#elector?.holder : undefined, other: this.#elector?.other };
  }

  /** Identifies a term whose former leader did not release its Lease and may have writes under way. See `fence()`. */
  get fence(): string | undefined {
    return this.#elector && this.#elector.role === "leader" && !this.#elector.isHandedOver
      ? this.#elector.holderSince
      : undefined;
  }

  /**
   * Resolves when the leader is known, or after a moment. Lists that start later need not be repeated when the term
   * starts.
   */
  async start(): Promise<void> {
    if (!this.#elector) return this.#changed();
    this.#elector.start();
    const enough = new AbortController();
    await Promise.race([this.#elector.settled, sleep(this.context.clock, startWaitMs, enough.signal)]);
    enough.abort();
  }

  /** Stops writing, then releases the Lease so that another replica can lead at once. */
  async stop(): Promise<void> {
    const drained = () => this.client.close(drainMs);
    if (this.#elector) return this.#elector.release(drained);
    await drained();
    this.#sole.abort();
  }

  /** Tells `metallb status` through the Lease that the published reports are out of date. Passing undefined clears that. */
  setPublishError(error: unknown): void {
    if (!this.#elector) return;
    this.#elector.publishError = error instanceof Error ? error.message.slice(0, errorLengthMax) : undefined;
  }

  /** The state of leader election, for the console. */
  view(): LeadershipView {
    const { podName } = this.options;
    const elector = this.#elector;
    if (!elector) return { role: this.options.neverLeads ? "shadow" : "sole", self: podName };
    const { role, holder, holderSince, problem } = elector;
    const since = Date.parse(holderSince ?? "");
    return {
      role,
      self: podName,
      leader: holder === undefined ? undefined : podOf(holder),
      since: holder !== undefined && Number.isFinite(since) ? since : undefined,
      problem,
      isOnly: this.#isOnly || undefined,
    };
  }

  #electorWith(timing: ReturnType<typeof timingOf>): LeaseElector {
    const { client, namespace, log, clock } = this.context;
    const { podName, election } = this.options;
    const deployment = election?.deployment;
    return new LeaseElector({
      ...{ client, namespace, timing, log, clock },
      name: leaseName,
      identity: `${podName}_${crypto.randomUUID().slice(0, 8)}`,
      ownPod: ownPod(client, namespace, podName),
      podState: (pod, uid) => podState(client, namespace, pod, uid),
      async owner() {
        if (deployment === undefined) return undefined;
        const { metadata } = await client.get(resources.deployments, deployment, namespace);
        const { name, uid } = metadata;
        return uid === undefined ? undefined : { apiVersion: "apps/v1", kind: "Deployment", name, uid };
      },
      replicas: () => this.#replicas(),
    });
  }

  /** The number of replicas, or undefined if it is unknown. */
  async #replicas(): Promise<number | undefined> {
    const { client, namespace } = this.context;
    const { election } = this.options;
    if (election?.deployment === undefined) return undefined;
    const { spec } = await client.get(resources.deployments, election.deployment, namespace);
    const { replicas } = (spec ?? {}) as { replicas?: unknown };
    return (typeof replicas === "number" ? replicas : 1) + (election.otherReplicas ?? 0);
  }

  async #checkReplicaCount(): Promise<void> {
    const replicas = await this.#replicas().catch(() => undefined);
    const isOnly = replicas === 1;
    if (isOnly === this.#isOnly) return;
    this.#isOnly = isOnly;
    for (const listener of this.#changes) listener();
  }

  #currentTerm(): AbortSignal | undefined {
    if (this.#elector) return this.#elector.term;
    return this.#sole.signal.aborted ? undefined : this.#sole.signal;
  }

  #changed(): void {
    const term = this.#currentTerm();
    const isNew = term !== undefined && term !== this.#term;
    this.#term = term;
    if (isNew) {
      this.#since = this.context.clock.steady();
      this.#begin(term, this.#since);
    }
    const isWaiting = this.#elector?.role === "standby";
    // No other request reads the Deployment later, so a refusal during the installation would be reported forever.
    if (isNew || (isWaiting && !this.#isWaiting)) void this.#checkReplicaCount();
    this.#isWaiting = isWaiting;
    for (const listener of this.#changes) listener();
  }
}

async function podState(client: KubeClient, namespace: string, name: string, uid: string): Promise<PodState> {
  const pod = await client.get(resources.pods, name, namespace).catch(ignoreMissing);
  const { phase = "" } = (pod?.status ?? {}) as { phase?: string };
  // A StatefulSet's next Pod has the same name; containers of a finished Pod do not start again.
  if (pod?.metadata.uid !== uid || phase === "Succeeded" || phase === "Failed") return "gone";
  return pod.metadata.deletionTimestamp ? "leaving" : "running";
}
