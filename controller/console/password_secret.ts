import { configurationAfter, type ValidatedConfiguration } from "#core/cluster/mod.ts";
import { parseConfig, type SecretFacts } from "#core/config/mod.ts";
import { secretPath } from "#core/report/mod.ts";
import {
  configObject,
  type KubeClient,
  KubeError,
  type KubeObject,
  resources,
  secretFacts,
} from "#k8s/mod.ts";
import type { FieldNote } from "#server/ports.ts";
import { notesOf } from "./object_faults.ts";

/**
 * Why the speakers would reject a BGPPeer for its `passwordSecret`. The controller may not read Secrets, so this takes the
 * user's client, and finds nothing if the user may not either.
 */
export async function secretFaults(
  client: Pick<KubeClient, "get">,
  peer: KubeObject,
  before: ValidatedConfiguration,
): Promise<FieldNote[]> {
  const object = configObject(peer);
  const { kind, metadata } = object;
  const after = configurationAfter(before, [], { kind, name: metadata.name, object });
  const name = after.config.peers.find((each) => each.name === metadata.name)?.passwordSecret;
  if (name === undefined) return [];
  const secrets = await client.get(resources.secrets, name, metadata.namespace).then(
    (secret): SecretFacts[] | undefined => [secretFacts(secret)],
    (error) => (error instanceof KubeError && error.code === 404 ? [] : undefined),
  );
  const { issues } = parseConfig({ ...after.resources, secrets });
  return notesOf(issues.filter((issue) => issue.name === metadata.name && issue.path === secretPath));
}
