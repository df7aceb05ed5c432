import type { Connection } from "#k8s/mod.ts";
import type { ClusterFlags } from "./cluster_flags.ts";

export async function connect({ kubeconfig, context }: ClusterFlags, userAgent: string): Promise<Connection> {
  const { connectKubernetes } = await import("#k8s/mod.ts");
  return await connectKubernetes({ kubeconfig, context, userAgent });
}
