import type { KubeClient } from "#k8s/mod.ts";

export async function connect(kubeconfig: string | undefined, userAgent: string): Promise<KubeClient> {
  const { connectKubernetes } = await import("#k8s/mod.ts");
  return (await connectKubernetes({ kubeconfig, userAgent })).client;
}
