import type { Host } from "../os/lan.ts";
import type { Client } from "../world/client.ts";
import type { World } from "../world/world.ts";
import type { Addresses } from "./addresses.ts";

const everyMs = 50;
/** The simulated `nft` takes up to 310 ms, also for a transaction that is under way. */
const answeredAfterMs = 1_000 + 310;
/** A node that boots counts as dead until its speaker is back. */
const rulesEndMs = 5_000;

/**
 * docs/dead_nodes.md: a second after a node has lost power, every request reaches a Pod that runs, although the
 * EndpointSlices never change. While no node is missing, no node has a rule for that. Returns the function that ends the watch.
 */
export function watchRequests(world: World, addresses: Addresses, client: Client): () => void {
  const { scheduler, nodes, operator, lan, routers } = world;
  let poweredAtMs = scheduler.nowMs;
  let missedAtMs = -Infinity;

  const timer = setInterval(() => {
    const dead = nodes.filter(({ hasPower }) => !hasPower).map(({ name }) => name);
    const { nowMs } = scheduler;
    if (dead.length === 0) poweredAtMs = nowMs;
    if (!nodes.every((node) => lan.reaches(routers[0].host, node))) missedAtMs = nowMs;
    if (!world.disturbances.isCalm(["rules"])) return;
    for (const { name, tables } of nowMs > missedAtMs + rulesEndMs ? nodes : [])
      if (avoidsPods(tables.list("ip metallb_dead_pods", performance.now())))
        scheduler.fail("requests-answered", `${name} avoids Pods, although no node is dead`);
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

/** A speaker that starts tries these rules once, with an address that no host has. */
function avoidsPods({ chains, sets }): boolean {
  const steered = [...(sets.get("steered")?.elements?.keys() ?? [])];
  const isTrial = steered.length > 0 && steered.every((key) => key.startsWith("192.0.0.8 "));
  return chains.size > 0 && !isTrial;
}

/** The nodes of the Pods that a request may get at that node. */
export function podChoices({ operator }: World, host: Host, service: string, address: string): string[] {
  const listed = operator.wanted.endpoints.get(service).nodes;
  return livingPods(host, address, operator.wanted.service.get(service).port, listed) ?? listed;
}

/** The listed Pods to which the speaker's rules send requests. The result is undefined if the rules leave the choice to kube-proxy. */
export function livingPods<Pod>(
  { tables, tableTime }: Host,
  address: string,
  port: number,
  listed: readonly Pod[],
): Pod[] | undefined {
  const front = `${address} . tcp . ${port}`;
  const lookUp = (set: string, key: string) => tables.lookUp("ip metallb_dead_pods", set, key, tableTime);
  if (!lookUp("lease", "0") || !lookUp("choices", front)) return undefined;
  const pods = listed.flatMap((_, at) => lookUp(`living_${at}`, front)?.value ?? []);
  return pods.map((pod) => listed[Number(/(\d+) \./.exec(pod)[1]) - 1]);
}
