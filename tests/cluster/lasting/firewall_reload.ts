/**
 * Reloads firewalld on each node in turn. It drops new connections and BFD meanwhile, whatever the load balancer does. The speakers
 * must not make that worse: no connection may break, and no request may fail after the reload.
 */
import type { Result } from "../../lasting/round.ts";
import type { ClusterSite } from "./site.ts";

const pauseMs = 5_000;

export async function playFirewallReload(site: ClusterSite): Promise<Result> {
  const { cluster } = site.installed;
  await using client = await site.startClient();
  const reloads: { from: number; to: number }[] = [];
  const broken = await site.holdConnections(async () => {
    for (const node of cluster.nodes) {
      const from = Date.now();
      await cluster.exec(node, "firewall-cmd", "--reload");
      reloads.push({ from, to: Date.now() });
      await Bun.sleep(pauseMs);
    }
  });
  const result: Result = { losses: {}, violations: [] };
  for (const [name, times] of Object.entries(await client.lost())) {
    result.losses[name] = { requests: times.length, seconds: (times.at(-1) - reloads[0].from) / 1e3 };
    const late = times.filter((at) => !reloads.some(({ from, to }) => at >= from && at <= to));
    if (late.length > 0)
      result.violations.push(`rule 3: ${late.length} requests to ${name} failed outside a reload`);
    if (broken[name] > 0) result.violations.push(`rule 3: ${broken[name]} connections to ${name} broke`);
  }
  return result;
}
