import { type KubeClient, KubeError, type KubeObject, resources } from "#k8s/mod.ts";
import type { ClusterFacts } from "../upgrade/facts.ts";
import { type Finding, finding } from "../upgrade/finding.ts";
import { enforceLabel } from "../upgrade/other_software.ts";

/** Every cluster has them. Several are tried, because the API server may exempt one. */
const standIns = ["default", "kube-public", "kube-node-lease"];

/**
 * The cluster's default level is in a file of the API server, so only a dry run shows it. That needs a namespace which
 * exists. Until ours does, others without the label stand in for it.
 */
export async function tryPodSecurity(
  client: KubeClient,
  { namespace, namespaces = [] }: ClusterFacts,
): Promise<Finding> {
  const exists = namespaces.some(({ metadata }) => metadata.name === namespace);
  const others = namespaces.flatMap(({ metadata: { name, labels } }) =>
    !exists && standIns.includes(name) && !labels?.[enforceLabel] ? name : [],
  );
  const answers = await Promise.all(
    (others.length > 0 ? others : [namespace]).map((each) => refusalIn(client, each)),
  );
  const refusals = answers.filter((answer) => answer !== undefined);
  const [, level] = refusals.join().match(/violates PodSecurity "(\w+)/) ?? [];
  if (level) return finding("psa.needs-label", { namespace, level });
  const [why] = refusals;
  return why === undefined ? finding("psa.admits") : finding("psa.unknown", { why });
}

async function refusalIn(client: KubeClient, namespace: string): Promise<string | undefined> {
  try {
    await client.create(resources.pods, speakerPod(namespace), { dryRun: true });
    return undefined;
  } catch (error) {
    if (error instanceof KubeError) return error.message;
    throw error;
  }
}

/** With the rights for which Pod Security would refuse a speaker. */
function speakerPod(namespace: string): KubeObject {
  const securityContext = { capabilities: { add: ["NET_RAW", "NET_ADMIN"] } };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "metallb-dry-run", namespace },
    spec: {
      hostNetwork: true,
      containers: [{ name: "speaker", image: "localhost/metallb-ts", securityContext }],
    },
  };
}
