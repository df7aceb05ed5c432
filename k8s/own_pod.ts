import { hasCode, type KubeClient, resources } from "./types.ts";

export interface PodReference {
  readonly name: string;
  readonly uid: string;
}

/**
 * Reads the Pod of this process once and caches it. Undefined outside a Pod, as on an administrator's machine, or if
 * reading it is forbidden. Rejects if the API server does not answer.
 */
export function ownPod(
  client: Pick<KubeClient, "get">,
  namespace: string,
  podName: string | undefined,
): () => Promise<PodReference | undefined> {
  let known: Promise<PodReference | undefined> | undefined;
  const read = async () => {
    if (podName === undefined) return undefined;
    try {
      const { name, uid } = (await client.get(resources.pods, podName, namespace)).metadata;
      return uid === undefined ? undefined : { name, uid };
    } catch (error) {
      if (hasCode(error, 403, 404)) return undefined;
      known = undefined;
      throw error;
    }
  };
  return () => {
    known ??= read();
    return known;
  };
}
