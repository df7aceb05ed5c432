import type { KubeClient, KubeObject } from "#k8s/mod.ts";
import { resourceOf } from "../../simulation/objects.ts";

/** Creates the object, and then writes its status, which the API server ignores in a new object. */
export async function create(
  client: KubeClient,
  { status, ...object }: KubeObject,
  statusManager?: string,
): Promise<void> {
  await client.create(resourceOf(object), object);
  if (status) await writeStatus(client, object, status, statusManager);
}

export async function writeStatus(
  client: KubeClient,
  object: KubeObject,
  status: unknown,
  fieldManager?: string,
): Promise<void> {
  const { name, namespace } = object.metadata;
  await client.patch(
    resourceOf(object),
    { name, namespace, subresource: "status" },
    "merge",
    { status },
    { fieldManager },
  );
}

export function remove(client: KubeClient, object: KubeObject): Promise<void> {
  const { name, namespace } = object.metadata;
  return client.remove(resourceOf(object), name, namespace, { gracePeriodSeconds: 0 });
}
