/*
 * Finds the nodes whose kubelet does not delay a shutdown. systemd often takes their network down before the speaker gets SIGTERM,
 * so a reboot without a drain is like a power cut.
 */
import * as v from "valibot";
import type { Connection } from "#k8s/mod.ts";
import { type Finding, finding, named } from "../upgrade/finding.ts";

/** The nodes of a larger cluster are configured alike. */
const nodesMax = 50;
const configSchema = v.object({
  kubeletconfig: v.object({
    shutdownGracePeriod: v.optional(v.string(), "0s"),
    shutdownGracePeriodByPodPriority: v.optional(v.array(v.unknown()), []),
  }),
});

/** Few users may read a kubelet's configuration. A node for which that fails is left out. */
export async function checkGracefulShutdown(
  { kubeletConfig }: Pick<Connection, "kubeletConfig">,
  nodes: readonly string[],
): Promise<Finding[]> {
  const asked = nodes.slice(0, nodesMax);
  const configs = await Promise.all(asked.map((node) => kubeletConfig(node).catch(() => undefined)));
  const abrupt = asked.filter((_, at) => lacksGracePeriod(configs[at]));
  return abrupt.length > 0 ? [finding("nodes.abrupt-shutdown", { nodes: named(abrupt) })] : [];
}

function lacksGracePeriod(config: unknown): boolean {
  const { success, output } = v.safeParse(configSchema, config);
  if (!success) return false;
  const { shutdownGracePeriod, shutdownGracePeriodByPodPriority } = output.kubeletconfig;
  return shutdownGracePeriod === "0s" && shutdownGracePeriodByPodPriority.length === 0;
}
