/*
 * Carries out `--mark-dead-pods`: reads the Pods of a dead node, sets them NotReady through the API server, and
 * restores their readiness if the node returns or safe mode begins. The decisions are made in core/pod_readiness. Flags
 * and log messages say "mark a Pod" for setting it NotReady.
 */
import { type ClusterState, isSafeMode } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import {
  type ChosenPod,
  checkEveryMs,
  type NodeDeath,
  NodeDeaths,
  notReadyReason,
  podsToSetNotReady,
  unwatchedServices,
  type Workloads,
} from "#core/pod_readiness/mod.ts";
import { reason, reasonText } from "#core/reason/mod.ts";
import { isoSeconds } from "#core/time/mod.ts";
import {
  daemonSetView,
  EventRecorder,
  hasCode,
  type KubeClient,
  KubeError,
  listSlices,
  nodePodView,
  resources,
  type StoredPod,
  sleep,
} from "#k8s/mod.ts";
import type { Context, Runtime, Spawning } from "./context.ts";

/** The pause before a retry is this time multiplied by the number of failures. */
const retryMs = 250;
const undoEveryMs = 100;
/** A node that returns renews its Lease a moment before the speakers hear it. */
const returnMs = 3_000;
const writersMax = 8;
/** An API server holds a write while etcd elects a leader, and may lose it. */
const writeLimitMs = 1_500;

export interface ReadinessDependencies {
  readonly podName: string;
  /** Whether anything answers at a speaker's address right now. The speakers' reports may be late. */
  isHostAnswering(address: string): Promise<boolean>;
  /** Runs the task that restores the Pods' readiness, with a runtime that outlasts this object. */
  spawnRestore(task: (runtime: Runtime) => Promise<void>): void;
}

/**
 * Sets the condition Ready of a dead node's Pods to False, and restores it when the node returns. Every replica of the
 * controller does so, because the leader may have died with the node.
 */
export class DeadPodReadiness {
  readonly #deaths = new NodeDeaths<StoredPod>();
  /** The task for each dead node, which is aborted when the node no longer counts as dead. */
  readonly #watches = new Map<string, AbortController>();

  constructor(
    private readonly context: Context & Spawning,
    private readonly dependencies: ReadinessDependencies,
  ) {
    context.loop.send({ type: "settingNotReady" });
    context.loop.subscribe(({ areFactsChanged }) => areFactsChanged && this.#follow(), context.signal);
  }

  /** The Pods that would be set NotReady if the node died now. */
  async predict(node: string): Promise<StoredPod[]> {
    return this.#choose(await workloadsOn(node, this.context.client, this.context.loop.state)).map(
      ({ pod }) => pod,
    );
  }

  #follow(): void {
    const { loop, clock, signal, spawn } = this.context;
    const { begun, ended } = this.#deaths.follow(loop.state, clock.steady());
    for (const node of ended) {
      this.#watches.get(node)?.abort();
      this.#watches.delete(node);
    }
    for (const death of begun) {
      const watch = new AbortController();
      this.#watches.set(death.node, watch);
      spawn(this.#watch(death, AbortSignal.any([signal, watch.signal])));
      this.dependencies.spawnRestore((runtime) => this.#restoreReadiness(death, runtime));
    }
    const { heldBack } = this.#deaths;
    if (!isEqual(heldBack, loop.state.latest("settingNotReady")?.heldBack ?? []))
      loop.send({ type: "settingNotReady", heldBack });
    if (ended.size > 0)
      loop.send({
        type: "livingKubelets",
        nodes: (loop.state.latest("livingKubelets")?.nodes ?? []).filter((each) =>
          this.#deaths.nodes.has(each),
        ),
      });
  }

  async #watch(death: NodeDeath<StoredPod>, signal: AbortSignal): Promise<void> {
    const { loop, clock, log } = this.context;
    const { node } = death;
    await sleep(clock, Math.max(0, death.terms.startsAt - clock.steady()), signal);
    if (!(await this.#setNotReadyUntilAlive(death, signal))) return;
    await sleep(clock, returnMs, signal);
    // A node that boots answers before its speaker runs.
    if (signal.aborted || (await this.#isNodeAnswering(node)) || signal.aborted) return;
    log.warn("a node that looks dead has a living kubelet; its Pods are not marked again", { node });
    this.#deaths.distrust(node, clock.steady());
    loop.send({
      type: "livingKubelets",
      nodes: [...(loop.state.latest("livingKubelets")?.nodes ?? []), node],
    });
  }

  /** Checks the node repeatedly and sets its Pods NotReady. Resolves with true if its kubelet turns out to be alive. */
  async #setNotReadyUntilAlive(death: NodeDeath<StoredPod>, signal: AbortSignal): Promise<boolean> {
    const { client, clock, log } = this.context;
    const { node } = death;
    for (let failures = 0; !signal.aborted && clock.steady() < death.watchedUntil; ) {
      try {
        const checkedAt = clock.steady();
        const [workloads, renewal] = await Promise.all([
          workloadsOn(node, client, this.context.loop.state),
          renewalOf(client, node),
        ]);
        if (death.checkKubelet(workloads.pods, renewal) === "kubelet-lives") return true;
        // The node is tried last: until the API server has answered, this controller may be the one that is isolated.
        const isAnswering = await this.#isNodeAnswering(node);
        const pods = death.podsDue(this.#choose(workloads), isAnswering, checkedAt);
        await this.#setAllNotReady(death, pods, signal);
        const now = clock.steady();
        await sleep(clock, Math.max(0, Math.ceil(death.nextCheckAt(checkedAt, now) - now)), signal);
      } catch (error) {
        if (failures++ === 0) log.warn("cannot mark the Pods of a dead node", { node, error: String(error) });
        await sleep(clock, Math.min(checkEveryMs, failures * retryMs), signal);
      }
    }
    return false;
  }

  /** Writes all Pods first and records the Kubernetes events afterwards, so that events delay no write. */
  async #setAllNotReady(death: NodeDeath<StoredPod>, pods: StoredPod[], signal: AbortSignal): Promise<void> {
    const { client, clock, log } = this.context;
    const { node } = death;
    const { podName: controller } = this.dependencies;
    const message = reasonText(reason("pods.marked", { controller, node }));
    const lastTransitionTime = isoSeconds(clock.now());
    const notReady = { status: "False", reason: notReadyReason, message, lastTransitionTime };
    const written: StoredPod[] = [];
    const errors = await writeEach(pods, async (pod) => {
      const resourceVersion = !signal.aborted && (await setReady(client, pod, notReady));
      if (!resourceVersion) return;
      written.push(pod);
      death.recordWrite({ pod, resourceVersion });
    });
    const events = new EventRecorder(client, {
      component: "metallb-controller",
      host: controller,
      log,
      clock,
    });
    for (const { namespace, name, uid } of written)
      events.record(
        { apiVersion: "v1", kind: "Pod", namespace, name, uid },
        "Warning",
        notReadyReason,
        message,
      );
    if (written.length > 0)
      log.warn("marked the Pods of a dead node as not ready", { node, pods: written.length });
    if (errors.length > 0) throw errors[0];
  }

  /** Runs concurrently with the task that sets Pods NotReady, whose last write may arrive after the node's return. */
  async #restoreReadiness(death: NodeDeath<StoredPod>, { clock, log, signal }: Runtime): Promise<void> {
    const { loop, client } = this.context;
    const { node } = death;
    const due = () => death.writesToUndo(loop.state, clock.steady());
    for (let failures = 0; !signal.aborted && clock.steady() < death.watchedUntil; ) {
      await sleep(clock, undoEveryMs + failures * retryMs, signal);
      if (due().length === 0) continue;
      const mayBeDead = isSafeMode(loop.state);
      if (!mayBeDead && !(await this.#isNodeAnswering(node))) continue;
      let pods = 0;
      const [error] = await writeEach(due(), async (write) => {
        if (!due().includes(write)) return;
        if (await setReady(client, { ...write.pod, resourceVersion: write.resourceVersion }, {})) pods++;
        death.forget(write);
      });
      if (pods > 0 && mayBeDead) log.info("took the marks off Pods, because safe mode is on", { node, pods });
      else if (pods > 0) log.info("took the marks off the Pods of a node that is back", { node, pods });
      if (error && failures++ === 0)
        log.warn("cannot take a mark off; the kubelet will", { node, error: String(error) });
    }
  }

  #choose(workloads: Workloads<StoredPod>): ChosenPod<StoredPod>[] {
    const { loop, caches } = this.context;
    const dead = new Set([workloads.node, ...this.#deaths.nodes]);
    return podsToSetNotReady(loop.state, workloads, dead, (name) => caches.namespaces.get(name)?.annotations);
  }

  async #isNodeAnswering(node: string): Promise<boolean> {
    const address = this.context.loop.state.speakers.all().find((each) => each.node === node)?.pod.podIP;
    return address !== undefined && (await this.dependencies.isHostAnswering(address));
  }
}

async function workloadsOn(
  node: string,
  client: KubeClient,
  state: ClusterState,
): Promise<Workloads<StoredPod>> {
  const [{ items }, sets] = await Promise.all([
    client.list(resources.pods, { fieldSelector: `spec.nodeName=${node}` }),
    client.list(resources.daemonSets, { mayLackPermission: true }).catch((error: unknown) => {
      if (error instanceof KubeError && error.isMissingRight) return { items: [] };
      throw error;
    }),
  ]);
  const pods = items.map(nodePodView);
  const slices = await listSlices(client, unwatchedServices(state, pods));
  return { node, pods, slices, daemonSets: sets.items.map(daemonSetView) };
}

async function renewalOf(client: KubeClient, node: string): Promise<unknown> {
  const { items } = await client.list(resources.leases, {
    namespace: "kube-node-lease",
    fieldSelector: `metadata.name=${node}`,
  });
  return Object(items[0]?.spec).renewTime;
}

/** Writes the items concurrently, and resolves with the errors. A failed write does not stop the others. */
async function writeEach<Item>(
  items: readonly Item[],
  write: (item: Item) => Promise<void>,
): Promise<unknown[]> {
  const queue = items.values();
  const errors: unknown[] = [];
  const writer = async (): Promise<void> => {
    for (const item of queue) await write(item).catch((error: unknown) => errors.push(error));
  };
  await Promise.all(Array.from({ length: writersMax }, writer));
  return errors;
}

/**
 * Changes the Pod's Ready condition, and resolves with its new version. The result is undefined if the Pod is gone, or if its
 * kubelet or another replica has written it since.
 */
async function setReady(client: KubeClient, pod: StoredPod, fields: object): Promise<string | undefined> {
  const { namespace, name, resourceVersion } = pod;
  const conditions = pod.conditions.map((each) => (each.type === "Ready" ? { ...each, ...fields } : each));
  const patch = { metadata: { resourceVersion }, status: { conditions } };
  const target = { namespace, name, subresource: "status" } as const;
  try {
    const written = await client.patch(resources.pods, target, "merge", patch, { timeoutMs: writeLimitMs });
    return written.metadata.resourceVersion;
  } catch (error) {
    if (hasCode(error, 409, 404)) return undefined;
    throw error;
  }
}
