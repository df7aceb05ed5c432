import { parsePrefix } from "#core/net/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { createInformer, type KubeClient, KubeError, type Logger, resources, systemClock } from "#k8s/mod.ts";
import { WorkQueue } from "../../workload/mod.ts";
import { ipBatch, run } from "../host.ts";
import {
  isReported,
  isSimulated,
  type LocalPod,
  localPod,
  PodAddresses,
  runningStatus,
} from "./local_pod.ts";
import { type PodServers, servePod, type Visit } from "./pod_servers.ts";

export interface KubeletOptions {
  node: { readonly name: string; readonly address: string; readonly podCidr: string };
  nodeAt: Visit["nodeAt"];
  log: Logger;
  signal: AbortSignal;
}

/** A running pod: its servers, and when they stop after its deletion. */
interface SimulatedPod {
  readonly uid: string;
  readonly address: string;
  readonly servers: PodServers;
  stopAtMs?: WallMs;
}

/** A deleted pod serves for this long, or as long as its preStop hook sleeps. */
const lingerMs = 300;

/**
 * kubelet for one node: each pod bound to it gets an address of the node's range on `lo`, servers that
 * answer, and a status. A deleted pod keeps serving for a moment, then it is stopped, then its object is
 * removed.
 */
export function startKubelet(client: KubeClient, options: KubeletOptions): { ready: Promise<void> } {
  const { node, nodeAt, log, signal } = options;
  const prefix = parsePrefix(node.podCidr);
  if (!prefix)
    throw new Error(`The pod range "${node.podCidr}" of ${node.name} is no prefix such as 10.244.1.0/24`);
  const addresses = new PodAddresses(prefix);
  const running = new Map<string, SimulatedPod>();
  const pods = createInformer(client, {
    resource: resources.pods,
    fieldSelector: `spec.nodeName=${node.name}`,
    project: localPod,
    log,
    signal,
  });
  const queue = new WorkQueue({ name: "pods", handle, workers: 8, log, signal, clock: systemClock });
  pods.subscribe({ changed: ({ key }) => queue.add(key), removed: ({ key }) => queue.add(key) });
  signal.addEventListener("abort", () => {
    for (const { servers } of running.values()) void servers.stop();
  });
  const ready = pods.whenSynced().then(async () => {
    await adopt();
    queue.open();
  });
  return { ready };

  /** Running pods keep their address; other addresses that an earlier agent left on `lo` are removed. */
  async function adopt(): Promise<void> {
    const kept = new Set<string>();
    for (const pod of pods.values()) {
      if (isSimulated(pod) && addresses.contains(pod.podIP))
        kept.add(addresses.take(pod.uid, pod.podIP) ?? "");
    }
    const links = JSON.parse(await run(["ip", "-j", "address", "show", "dev", "lo"])) as {
      addr_info: { local: string }[];
    }[];
    const present = links.flatMap(({ addr_info }) => addr_info.map(({ local }) => local));
    const stale = present.filter((address) => addresses.contains(address) && !kept.has(address));
    await ipBatch(stale.map((address) => `address del ${address}/32 dev lo`));
  }

  async function handle(key: string): Promise<number | undefined> {
    const pod = pods.get(key);
    const present = running.get(key);
    const isSame = pod?.uid === present?.uid;
    if (present && (!pod || !isSame || pod.deleting || !isSimulated(pod))) {
      present.stopAtMs ??= Date.now() + Math.max(lingerMs, (isSame && pod?.preStopSleepMs) || 0);
      if (Date.now() < present.stopAtMs) return present.stopAtMs;
      await stop(key, present);
    }
    if (!pod || !isSimulated(pod)) return undefined;
    if (pod.deleting) await release(pod);
    else await report(pod, running.get(key) ?? (await start(key, pod)));
    return undefined;
  }

  async function start(key: string, pod: LocalPod): Promise<SimulatedPod> {
    const address = addresses.take(pod.uid, pod.podIP);
    if (!address) throw new Error(`No free address is left in ${node.podCidr} for the pod ${key}`);
    try {
      await ipBatch(["link set lo up", `address replace ${address}/32 dev lo`]);
      const servers = await servePod(pod, address, node.name, nodeAt);
      const started = { uid: pod.uid, address, servers };
      running.set(key, started);
      return started;
    } catch (cause) {
      addresses.release(pod.uid);
      throw new Error(`Cannot start the pod ${key} at ${address}: ${String(cause)}`, { cause });
    }
  }

  async function stop(key: string, { uid, address, servers }: SimulatedPod): Promise<void> {
    await servers.stop();
    await ipBatch([`address del ${address}/32 dev lo`]);
    addresses.release(uid);
    running.delete(key);
  }

  async function report(pod: LocalPod, { address }: SimulatedPod): Promise<void> {
    const status = runningStatus(pod, address, node.address, Date.now());
    if (isReported(pod, status)) return;
    const target = { name: pod.name, namespace: pod.namespace, subresource: "status" } as const;
    await client.patch(resources.pods, target, "merge", { status });
  }

  /** The pod has ended: removes its object. */
  async function release(pod: LocalPod): Promise<void> {
    try {
      await client.remove(resources.pods, pod.name, pod.namespace, { gracePeriodSeconds: 0 });
    } catch (error) {
      if (!(error instanceof KubeError) || error.code !== 404) throw error;
    }
  }
}
