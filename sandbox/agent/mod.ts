/**
 * The processes on a node of the sandbox beside the speaker, in the node's network namespace: a relay to the API, a
 * small kubelet that simulates the node's pods, and a small kube-proxy on nftables.
 *
 * ```ts
 * await runAgent({ node: { name: "node1", kubeconfig: ".sandbox/agent.kubeconfig" }, relay, log, signal });
 * ```
 *
 * Without a node it is the relay, and a server for the Pods' calls. Needs root and a namespace of its own: it
 * changes addresses, routes, nftables and sysctls, and refuses to do so in the machine's own.
 *
 * Limits: IPv4, TCP and UDP. A node's own processes reach a clusterIP only where they have some route to it,
 * as with kube-proxy. A UDP flow that keeps its source port stays with a pod that has gone until conntrack
 * forgets it (30 to 120 s).
 */
import { connectKubernetes, type Logger, systemClock } from "#k8s/mod.ts";
import { answerCalls } from "./calls.ts";
import { startDialer } from "./dialer.ts";
import { assertNamedNamespace, isInNamedNamespace, makeRouter, nodeObject } from "./host.ts";
import { keepHeartbeat, startKubelet } from "./kubelet/mod.ts";
import { proxyNode, startProxy } from "./proxy/mod.ts";
import { startRelay } from "./relay.ts";

export { startRelay } from "./relay.ts";

export interface AgentOptions {
  /** The node of this namespace; its credentials name the relay as server. */
  node?: { readonly name: string; readonly kubeconfig: string };
  relay: {
    /** `127.0.0.1:6443`. */
    listen: string;
    unixSocket: string;
  };
  /** Unix socket that opens connections into this namespace ({@link startDialer}); made once the relay listens. */
  dialSocket?: string;
  log: Logger;
  /** Ends the agent: pods stop answering; rules and routes stay until the namespace is removed. */
  signal: AbortSignal;
}

/** Runs until the signal, then resolves. `started` is called once relay, rules and pods are ready. */
export async function runAgent(options: AgentOptions, started: () => void): Promise<void> {
  const { relay, log, signal, node, dialSocket } = options;
  const ended = new Promise<void>((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve());
  });
  await startRelay({ ...relay, log, signal });
  if (dialSocket !== undefined) await startDialer({ unixSocket: dialSocket, log, signal });
  if (node !== undefined) await Promise.race([startNode(node, log, signal), ended]);
  else if (isInNamedNamespace()) answerCalls(signal);
  if (!signal.aborted) started();
  await ended;
}

/** Resolves when rules and pods are ready. */
async function startNode(
  { name, kubeconfig }: NonNullable<AgentOptions["node"]>,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  assertNamedNamespace();
  makeRouter();
  const { client } = await connectKubernetes({ kubeconfig, userAgent: `metallb-sandbox-agent/${name}` });
  const node = proxyNode(await nodeObject(client, name, log, signal));
  if (!node.address || !node.podCidr)
    throw new Error(`The Node "${name}" lacks an IPv4 InternalIP or an IPv4 spec.podCIDR`);
  const proxy = startProxy(client, { self: node, log, signal });
  const kubelet = startKubelet(client, { node, nodeAt: proxy.nodeAt, log, signal });
  void keepHeartbeat(client, { node: name, log, signal, clock: systemClock });
  await Promise.all([proxy.ready, kubelet.ready]);
}
