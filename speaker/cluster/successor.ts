/*
 * Decides whether another speaker will start on this node after this one has stopped.
 *
 * During an update, a stopping speaker leaves its routes in the routers (graceful restart) and its layer 2 addresses on the node
 * (a stand-in), so that no connection moves. If the machine goes off instead, the routers would send traffic to it for two more
 * minutes. The signal is SIGTERM in both cases, and a plain `reboot` changes no Kubernetes object. The speaker therefore expects a
 * successor only on positive evidence: its Pod is being deleted, its Node stays, and a DaemonSet wants a speaker there.
 */
import { sleep } from "#clock/mod.ts";
import type { NodeView } from "#core/ipam/mod.ts";
import {
  hasCode,
  type KubeObject,
  nodeView,
  type PodView,
  placesSpeakerOn,
  podView,
  resources,
} from "#k8s/mod.ts";
import type { Connection } from "../connection.ts";

/** How long the speaker waits for the API server. Its Pod has 5 s to stop, and needs the rest for the handover. */
const answerWithinMs = 1_000;

const withoutPermissions = "the speaker has lost its permissions, as in an uninstall";
const withoutDaemonSet = "no DaemonSet wants a speaker on this node";

/** Whether that result of {@link whyNoSuccessor} is what a speaker sees during an uninstall. */
export function suggestsUninstall(why: string | undefined): boolean {
  return why === withoutPermissions || why === withoutDaemonSet;
}

/** Returns why this speaker expects no successor, as a sentence for the log, or undefined if it expects one. */
export async function whyNoSuccessor(connection: Connection): Promise<string | undefined> {
  const { options, cluster, clock } = connection;
  // MetalLB's older manifests do not tell a speaker the name of its Pod.
  const pod = [...cluster.speakers.values()].find(({ name, nodeName }) =>
    options.podName ? name === options.podName : nodeName === options.nodeName,
  );
  // The watches may lag behind the kubelet's, so they decide only if the API server does not answer.
  const byWatches = whyNotReplaced(pod, cluster.nodes.get(options.nodeName));
  const decided = new AbortController();
  try {
    return await Promise.race([
      askApiServer(connection, options.podName || pod?.name, decided.signal),
      sleep(clock, answerWithinMs, decided.signal).then(() => byWatches),
    ]);
  } catch (error) {
    return hasCode(error, 401, 403) ? withoutPermissions : byWatches;
  } finally {
    decided.abort();
  }
}

function whyNotReplaced(pod: PodView | undefined, node: NodeView | undefined): string | undefined {
  if (!node) return "the Node was deleted";
  if (node.isShuttingDown) return "the node is shutting down";
  if (pod && pod.endsAt === undefined)
    return "the Pod is not being replaced, so the node may be shutting down";
  return undefined;
}

async function askApiServer(
  { options, client, namespace }: Connection,
  podName: string | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (!podName) return "the speaker has no Pod";
  const common = { signal, mayLackPermission: true };
  const [pods, nodes, daemonSets] = await Promise.all([
    client.list(resources.pods, { ...common, namespace, fieldSelector: `metadata.name=${podName}` }),
    client.list(resources.nodes, { ...common, fieldSelector: `metadata.name=${options.nodeName}` }),
    // MetalLB's Role lacks this permission, and a rollback to MetalLB restores that Role first.
    client.list(resources.daemonSets, { ...common, namespace }).catch(() => undefined),
  ]);
  const [pod] = pods.items;
  const [node] = nodes.items;
  const why = whyNotReplaced(pod && podView(pod), node && nodeView(node));
  if (why || !node || !daemonSets) return why;
  const wantsSpeaker = (daemonSet: KubeObject): boolean => placesSpeakerOn(daemonSet, node);
  return daemonSets.items.some(wantsSpeaker) ? undefined : withoutDaemonSet;
}
