import { apiService } from "#core/delivery/mod.ts";
import { nodeEvidence, podsToMark } from "#core/marks/mod.ts";
import { reason, reasonText } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  type Connection,
  EventRecorder,
  type KubeClient,
  KubeError,
  nodePodView,
  resources,
  type StoredPod,
  sleep,
} from "#k8s/mod.ts";
import type { Context } from "./context.ts";

/** Of the condition and the event. The admission policy allows no other. */
const markReason = "MetalLBNodeDead";
/** Between two looks at the Pods and the Lease, and after a look that has failed or could not mark. */
const againMs = { done: 2_000, open: 250 };
/** By then Kubernetes has given the node up. */
const watchedMs = 60_000;
/** After a fault of the network, the speakers find each other one by one. */
const networkPauseMs = 5_000;
/** See `NodeEvidence.mustYield`. */
const yieldMs = 1_000;
/** A node that lived while the speakers found it dead is left to Kubernetes for this long. */
const distrustMs = 600_000;
/** A node that returns renews its Lease a moment before the speakers hear it. */
const returnMs = 3_000;
const writersMax = 8;
/** An API server holds a write while etcd elects a leader, and may lose it. */
const writeLimitMs = 1_500;

export interface MarksDependencies {
  readonly podName: string;
  readonly through: Connection["through"];
  /** Whether anything answers at a speaker's address right now. The speakers' reports may be late. */
  answers(address: string): Promise<boolean>;
}

/** Sets the condition Ready of a dead node's Pods to False. Every replica does, because the leader may have died with the node. */
export class DeadPodMarks {
  /** Aborted when the node no longer counts as dead. */
  readonly #deaths = new Map<string, AbortController>();
  readonly #distrustedAt = new Map<string, SteadyMs>();
  #isNetworkFault = false;
  #pausedUntil: SteadyMs = -Infinity;

  constructor(
    private readonly context: Context,
    private readonly dependencies: MarksDependencies,
  ) {
    context.loop.subscribe(({ areFactsChanged }) => areFactsChanged && this.#follow(), context.signal);
  }

  /** Those that would be marked if the node died now. */
  async predict(node: string): Promise<StoredPod[]> {
    return this.#choose(await podsOn(this.context.client, node), node);
  }

  #follow(): void {
    const { loop, clock, signal } = this.context;
    const { dead, isNetworkFault, mustYield } = nodeEvidence(loop.state);
    if (this.#isNetworkFault) this.#pausedUntil = clock.steady() + networkPauseMs;
    this.#isNetworkFault = isNetworkFault;
    for (const [node, death] of this.#deaths) {
      if (dead.has(node)) continue;
      death.abort();
      this.#deaths.delete(node);
      loop.send({ type: "livingNodes", nodes: loop.state.livingNodes.filter((each) => dead.has(each)) });
    }
    for (const node of dead.difference(this.#deaths)) {
      const death = new AbortController();
      this.#deaths.set(node, death);
      const waitMs = Math.max(mustYield ? yieldMs : 0, this.#pausedUntil - clock.steady());
      void this.#handle(node, waitMs, AbortSignal.any([signal, death.signal]));
    }
  }

  async #handle(node: string, waitMs: number, signal: AbortSignal): Promise<void> {
    const { loop, clock, log } = this.context;
    await sleep(clock, waitMs, signal);
    if (!(await this.#markUntilAlive(node, signal))) return;
    await sleep(clock, returnMs, signal);
    // A node that boots answers before its speaker runs.
    if (signal.aborted || (await this.#answers(node)) || signal.aborted) return;
    log.warn("a node that looks dead has a living kubelet; its Pods are not marked again", { node });
    this.#distrustedAt.set(node, clock.steady());
    loop.send({ type: "livingNodes", nodes: [...loop.state.livingNodes, node] });
  }

  /** True if the kubelet has undone a mark or renewed its Lease. */
  async #markUntilAlive(node: string, signal: AbortSignal): Promise<boolean> {
    const { clock, log } = this.context;
    const client = this.#livingApi();
    const startedAt = clock.steady();
    const mayMark = startedAt - (this.#distrustedAt.get(node) ?? -Infinity) >= distrustMs;
    const notReady = new Set<string>();
    const renewals = new Set<unknown>();
    for (let failures = 0, looks = 0; !signal.aborted && clock.steady() - startedAt < watchedMs; ) {
      try {
        const [pods, renewal, isAnswering] = await Promise.all([
          podsOn(client, node),
          renewalOf(client, node),
          this.#answers(node),
        ]);
        if (renewals.add(renewal).size > 1 || pods.some(({ uid, isReady }) => isReady && notReady.has(uid)))
          return true;
        for (const { uid, isReady } of pods) if (!isReady) notReady.add(uid);
        if (mayMark && !isAnswering)
          await this.#markAll(client, node, this.#choose(pods, node), notReady, signal);
        // The second look finds the other replica's marks, before a living kubelet undoes them.
        if (looks++ > 0) await sleep(clock, againMs.done, signal);
      } catch (error) {
        if (failures++ === 0) log.warn("cannot mark the Pods of a dead node", { node, error: String(error) });
        await sleep(clock, Math.min(againMs.done, failures * againMs.open), signal);
      }
    }
    return false;
  }

  /** One Pod that cannot be marked stops no other. The events follow the last mark. */
  async #markAll(
    client: KubeClient,
    node: string,
    pods: StoredPod[],
    notReady: Set<string>,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, log } = this.context;
    const { podName: controller } = this.dependencies;
    const message = reasonText(reason("pods.marked", { controller, node }));
    const lastTransitionTime = new Date(clock.now()).toISOString().replace(/\.\d+Z$/, "Z");
    const mark = { status: "False", reason: markReason, message, lastTransitionTime };
    const marked: StoredPod[] = [];
    const errors: unknown[] = [];
    const write = async (): Promise<void> => {
      for (let pod = pods.shift(); pod && !signal.aborted; pod = pods.shift())
        try {
          await setReady(client, pod, mark);
          marked.push(pod);
          notReady.add(pod.uid);
        } catch (error) {
          // The other replica was first, or the Pod is gone.
          if (!(error instanceof KubeError) || (error.code !== 409 && error.code !== 404)) errors.push(error);
        }
    };
    await Promise.all(Array.from({ length: writersMax }, write));
    const events = new EventRecorder(client, {
      component: "metallb-controller",
      host: controller,
      log,
      clock,
    });
    for (const { namespace, name, uid } of marked)
      events.record({ apiVersion: "v1", kind: "Pod", namespace, name, uid }, "Warning", markReason, message);
    if (marked.length > 0)
      log.warn("marked the Pods of a dead node as not ready", { node, pods: marked.length });
    if (errors.length > 0) throw errors[0];
  }

  #choose(pods: readonly StoredPod[], node: string): StoredPod[] {
    const { loop, caches } = this.context;
    const dead = new Set([node, ...this.#deaths.keys()]);
    return podsToMark(loop.state, pods, dead, (name) => caches.namespaces.get(name)?.annotations);
  }

  async #answers(node: string): Promise<boolean> {
    const address = this.context.loop.state.speakers.all().find((each) => each.node === node)?.pod.podIP;
    return address !== undefined && (await this.dependencies.answers(address));
  }

  /** A connection to a dead API server hangs, and its cluster IP leads there for some seconds more. */
  #livingApi(): KubeClient {
    const { loop, caches, client } = this.context;
    const { servingAddresses = "", port } = caches.slices.get(apiService) ?? {};
    const dead = [...this.#deaths.keys()].flatMap((node) => loop.state.nodes.get(node)?.internalIPs ?? []);
    const { lost, living: [first] = [] } = Object.groupBy(servingAddresses.split(","), (each) =>
      dead.includes(each) ? "lost" : "living",
    );
    return lost && first && port ? this.dependencies.through(first, port) : client;
  }
}

async function podsOn(client: KubeClient, node: string): Promise<StoredPod[]> {
  return (await client.list(resources.pods, { fieldSelector: `spec.nodeName=${node}` })).items.map(
    nodePodView,
  );
}

async function renewalOf(client: KubeClient, node: string): Promise<unknown> {
  const { items } = await client.list(resources.leases, {
    namespace: "kube-node-lease",
    fieldSelector: `metadata.name=${node}`,
  });
  return Object(items[0]?.spec).renewTime;
}

/** The version keeps it from overwriting what the kubelet has written since. */
function setReady(client: KubeClient, pod: StoredPod, fields: object): Promise<unknown> {
  const { namespace, name, resourceVersion } = pod;
  const conditions = pod.conditions.map((each) => (each.type === "Ready" ? { ...each, ...fields } : each));
  const patch = { metadata: { resourceVersion }, status: { conditions } };
  return client.patch(resources.pods, { namespace, name, subresource: "status" }, "merge", patch, {
    timeoutMs: writeLimitMs,
  });
}
