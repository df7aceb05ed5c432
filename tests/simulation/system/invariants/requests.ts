import { formatClassId, parseClassId } from "#core/kernel/mod.ts";
import { nodeNumber } from "#core/traffic/mod.ts";
import { isAvoided } from "../os/kernel.ts";
import type { Host } from "../os/lan.ts";
import type { Client } from "../world/client.ts";
import type { World } from "../world/world.ts";
import type { Addresses } from "./addresses.ts";

const everyMs = 50;
/** The simulated `nft` takes up to 310 ms, also for a transaction that is under way. */
const answeredAfterMs = 1_000 + 310;
/** A node that boots counts as dead until its speaker is back. */
const rulesEndMs = 5_000;
/** The rules avoid a node whose speaker alone is gone until the node has answered a TCP probe. */
const unconfirmedMs = 500;
const table = "metallb_dead_pods";

/**
 * docs/dead_nodes.md: a second after a node has lost power, every request reaches a Pod that runs, although the
 * EndpointSlices never change. While no node is missing, no node avoids another for long. Returns the function that ends the watch.
 */
export function watchRequests(world: World, addresses: Addresses, client: Client): () => void {
  const { scheduler, nodes, operator, lan, routers } = world;
  let poweredAtMs = scheduler.nowMs;
  let missedAtMs = -Infinity;
  const avoidedNobodyAtMs = new Map<Host, number>();

  const timer = setInterval(() => {
    const dead = nodes.filter(({ hasPower }) => !hasPower).map(({ name }) => name);
    const { nowMs } = scheduler;
    if (dead.length === 0) poweredAtMs = nowMs;
    if (!nodes.every((node) => lan.reaches(routers[0].host, node))) missedAtMs = nowMs;
    const isCalm = world.disturbances.isCalm(["rules"]);
    for (const node of nodes)
      if (!isCalm || nowMs <= missedAtMs + rulesEndMs || !avoidsAny(node, nodes))
        avoidedNobodyAtMs.set(node, nowMs);
      else if (nowMs > avoidedNobodyAtMs.get(node) + unconfirmedMs)
        scheduler.fail("requests-answered", `${node.name} avoids Pods, although no node is dead`);
    if (!isCalm) return;
    for (const [service, [address]] of nowMs > poweredAtMs + answeredAfterMs ? addresses.held : []) {
      const { isLocal, pool } = operator.wanted.service.get(service);
      if (isLocal || operator.wanted.endpoints.get(service).nodes.every((node) => dead.includes(node)))
        continue;
      const entries = pool === "lan" ? client.answered(address) : nodes;
      const living = entries.filter(({ hasPower }) => hasPower);
      if (living.length === 0) scheduler.fail("requests-answered", `no node gets the requests to ${address}`);
      for (const entry of living)
        if (podChoices(world, entry, service, address).some((node) => dead.includes(node)))
          scheduler.fail(
            "requests-answered",
            `${entry.name} sends requests for ${address} to a Pod on ${dead}`,
          );
    }
  }, everyMs);
  return () => clearInterval(timer);
}

function avoidsAny(host: Host, nodes: readonly Host[]): boolean {
  return nodes.some(({ name }) => isAvoided(host, "0.0.0.0", table, formatClassId(nodeNumber(name))));
}

/** The nodes of the Pods that a request may get at that node. */
export function podChoices({ operator }: World, host: Host, service: string, address: string): string[] {
  const listed = operator.wanted.endpoints.get(service).nodes;
  return livingPods(host, address, operator.wanted.service.get(service).port, listed) ?? listed;
}

/** The listed Pods to which the speaker's rules send requests. The result is undefined if the rules leave the choice to kube-proxy. */
export function livingPods<Pod>(
  host: Host,
  address: string,
  port: number,
  listed: readonly Pod[],
  protocol = "tcp",
): Pod[] | undefined {
  const lookUp = (set: string, key: string) =>
    host.tables.lookUp(`ip ${table}`, set, `${address} . ${key}`, host.tableTime)?.value;
  const group = parseClassId(lookUp("groups", `${protocol} . ${port}`) ?? "0:0");
  const slots = Array.from({ length: (group & 0xffff) + 1 }, (_, at) =>
    lookUp("slots", `${protocol} . ${formatClassId(group - at)}`),
  ).reverse();
  const working = slots.filter((pod) => !isAvoided(host, address, table, pod));
  const pods = working.flatMap((pod) => (pod && lookUp("pods", pod)) ?? []);
  if (working.length === slots.length || pods.length === 0) return undefined;
  return pods.map((pod) => listed[Number(/\d+$/.exec(pod)[0]) - 1]);
}

/** The listed Pods that an ingress Pod on this node reaches when it calls `pod`. The result is undefined if it reaches that Pod itself. */
export function redirectedPods<Pod>(
  host: Host,
  ingress: string,
  pod: string,
  port: number,
  listed: readonly Pod[],
): Pod[] | undefined {
  const lookUp = (set: string, key: string) => host.tables.lookUp(`ip ${table}`, set, key, host.tableTime);
  if (!lookUp("ingresses", ingress) || !lookUp("backends", pod)) return undefined;
  const group = parseClassId(lookUp("groups", `${pod} . tcp . ${port}`)?.value ?? "0:0");
  const firstSlot = lookUp("slots", `${pod} . tcp . ${formatClassId(group - (group & 0xffff))}`)?.value;
  return isAvoided(host, pod, table, firstSlot) ? livingPods(host, pod, port, listed) : undefined;
}
