import { shell } from "#core/shell/mod.ts";
import type { ServiceView } from "./types.ts";

/** Cloud controllers set it, such as K3s' ServiceLB and kube-vip's. It stays when they are turned off. */
export const cleanupFinalizer = "service.kubernetes.io/load-balancer-cleanup";

/** The command that removes this finalizer and no other. We never do that ourselves. */
export function finalizerRemoval(
  { namespace, name }: Pick<ServiceView, "namespace" | "name">,
  finalizer: string,
): string {
  const patch = JSON.stringify({ metadata: { "$deleteFromPrimitiveList/finalizers": [finalizer] } });
  return shell`kubectl -n ${namespace} patch service ${name} -p ${patch}`;
}
