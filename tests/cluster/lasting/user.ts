/** A user's changes on the real cluster. */
import type { User } from "../../lasting/site.ts";
import type { Cluster } from "../harness/cluster.ts";

/** `workload` has the Deployments of the Pods that all Services select. */
export function userOf(cluster: Cluster, workload: readonly object[]): User {
  const target = ({ kind, metadata: { name, namespace = "default" } }): string[] => [
    "-n",
    namespace,
    kind,
    name,
  ];
  const create = (object: object) => cluster.apply(JSON.stringify(object));
  const remove = (object: object) => cluster.kubectl("delete", ...target(object));
  const scale = (replicas: number) => (object: object) =>
    cluster.kubectl("scale", ...target(object), `--replicas=${replicas}`);
  return {
    create,
    remove,
    patch: (object, patch) =>
      cluster.kubectl("patch", ...target(object), "--type=merge", "-p", JSON.stringify(patch)),
    async stopWorkload(how) {
      await Promise.all(workload.map(how === "scale" ? scale(0) : remove));
      return () => Promise.all(workload.map(how === "scale" ? scale(1) : create));
    },
  };
}
