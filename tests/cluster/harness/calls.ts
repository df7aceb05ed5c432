/** Calls from Pods to a server outside the cluster, which says what source it sees. */

import { expect } from "bun:test";
import { join } from "node:path";
import { holdConnections } from "../../e2e/support/held_connections.ts";
import type { ByFamily } from "../../network/shapes.ts";
import { eventually } from "../../support/eventually.ts";
import { must } from "../../support/run.ts";
import type { Call, Request } from "./calls_child.ts";
import { expectNoCut, until } from "./client.ts";
import { patienceMs } from "./cluster.ts";
import { addressesOf, type NodeName, nodes } from "./plan.ts";
import { afterTest, cluster, runDuringTest } from "./shared.ts";

const child = [process.execPath, join(import.meta.dir, "calls_child.ts")];

export interface Pod extends ByFamily {
  readonly node: NodeName;
  /** Runs a program in the Pod's network namespace. */
  command(...argv: string[]): string[];
}

/** The one Pod with these labels. */
export function podWith(labels: string, on = cluster, node?: NodeName): Promise<Pod> {
  return eventually(
    `the Pod with ${labels} has its addresses`,
    async () => {
      const { items } = JSON.parse(await on.kubectl("get", "pods", "-l", labels, "-o=json"));
      const { spec, status } = items.find((pod) => !node || pod.spec.nodeName === node);
      const [{ ip: ipv4 }, { ip: ipv6 }] = status.podIPs;
      const search = `for f in /run/netns/*; do nsenter --net=$f ip -o address | grep -q ' ${ipv4}/' && echo $f; done; true`;
      const namespace = (await on.exec(spec.nodeName, "sh", "-c", search)).trim();
      const command = (...argv: string[]): string[] =>
        on.command(spec.nodeName, "nsenter", `--net=${namespace}`, ...argv);
      return namespace !== "" && { node: spec.nodeName, ipv4, ipv6, command };
    },
    patienceMs,
    500,
  );
}

/** In the network namespace of that name, until the test ends. */
export function startServer(namespace: string): Promise<void> {
  return runDuringTest(`server-${namespace}`, "router", [
    "ip",
    "netns",
    "exec",
    namespace,
    ...child,
    "serve",
  ]);
}

export async function requestsWith(namespace: string, query: string): Promise<Request[]> {
  const log = await Bun.file(join(cluster.state, "logs", `server-${namespace}.log`)).text();
  return log.split("\n").flatMap((line) => (line.endsWith(`"${query}"}`) ? JSON.parse(line) : []));
}

/** By TCP and UDP, in both families. Calls from the same `udpPort` are one flow. */
export async function call(pod: Pod, { ipv4, ipv6 }: ByFamily, udpPort = 0): Promise<Call[]> {
  return JSON.parse(await must(pod.command(...child, "call", `${udpPort}`, ipv4, ipv6)));
}

export function sourcesOf(calls: readonly Call[]): string[] {
  return calls.map(({ protocol, source = "no answer" }) => `${protocol} ${source}`);
}

/** What {@link sourcesOf} gives if the server sees these addresses. */
export function from({ ipv4, ipv6 }: ByFamily): string[] {
  return [ipv4, ipv6].flatMap((source) => [`tcp ${source}`, `udp ${source}`]);
}

/** The server on the client, which is outside the cluster. */
export const outside: ByFamily = addressesOf("client");

export async function expectSources(
  pods: readonly Pod[],
  sourceOf: (pod: Pod) => ByFamily,
  udpPort = 0,
): Promise<true> {
  const calls = await Promise.all(pods.map((pod) => call(pod, outside, udpPort)));
  expect(calls.map(sourcesOf)).toEqual(pods.map((pod) => from(sourceOf(pod))));
  return true;
}

export function untilSources(...args: Parameters<typeof expectSources>): Promise<true> {
  return until("the server sees the right sources", () => expectSources(...args));
}

/** Keeps `count` busy connections in each family from each Pod to the server during the work. None may be cut. */
export async function expectCallsSurvive(
  pods: readonly Pod[],
  count: number,
  work: () => Promise<unknown>,
  patienceMs?: number,
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const hold = (pod: Pod) =>
    holdConnections(
      { command: (_, ...argv) => pod.command(...argv) },
      Object.values(outside),
      count,
      patienceMs,
    );
  const holders = await Promise.all(pods.map(async (pod) => stack.use(await hold(pod))));
  await work();
  const results = await Promise.all(holders.map((each) => each.end()));
  for (const [at, { node }] of pods.entries()) expectNoCut(`calls from ${node}`, results[at]);
}

/** The rule with which a Pod network gives its Pods the node's address, until the test ends. */
export function masquerade(): Promise<void> {
  afterTest(() => setMasquerade(false));
  return setMasquerade(true);
}

async function setMasquerade(isOn: boolean): Promise<void> {
  const rules = [
    "type nat hook postrouting priority srcnat",
    "ip saddr 10.244.0.0/16 ip daddr != 10.244.0.0/16 masquerade",
    "ip6 saddr fd00:10:244::/48 ip6 daddr != fd00:10:244::/48 masquerade",
  ];
  const table = "table inet pod_network";
  const script = `add ${table}; delete ${table}${isOn ? `; ${table} { chain out { ${rules.join("; ")}; }; }` : ""}`;
  for (const node of nodes) if (cluster.isRunning(node)) await cluster.exec(node, "nft", script);
}
