/** Reads and writes a Secret in the controller's namespace. */
import { ignoreMissing, type KubeObject, resources } from "#k8s/mod.ts";
import type { ApiContext } from "../context.ts";

/** Resolves with undefined if the Secret does not exist. */
export function readSecret({ client, namespace }: ApiContext, name: string): Promise<KubeObject | undefined> {
  return client.get(resources.secrets, name, namespace).catch(ignoreMissing);
}

/** Sets these keys and keeps the others. The write is refused with 409 if the Secret has changed since `stored` was read. */
export function writeSecret(
  { client, namespace }: ApiContext,
  name: string,
  stored: KubeObject | undefined,
  data: Record<string, string>,
): Promise<KubeObject> {
  const metadata = { name, namespace };
  if (!stored)
    return client.create(resources.secrets, {
      apiVersion: "v1",
      kind: "Secret",
      metadata,
      type: "Opaque",
      data,
    });
  const { resourceVersion } = stored.metadata;
  return client.patch(resources.secrets, metadata, "merge", { metadata: { resourceVersion }, data });
}
