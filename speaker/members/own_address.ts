import type { SpeakerPod } from "#core/speaker/mod.ts";

/**
 * Detects that the node's IP address has changed under a running speaker. The other speakers send to the address of its Pod,
 * so it would no longer receive anything.
 *
 * Returns a function that takes all speaker Pods, and returns this Pod's new address if it is no longer the bound one. A
 * bind address that the Pod never had was chosen by the user, and is left alone.
 */
export function watchOwnAddress(
  node: string,
  boundAddress: string,
): (pods: Iterable<SpeakerPod>) => string | undefined {
  let wasOfPod = false;
  return (pods) => {
    const addresses = [...pods].flatMap(({ nodeName, podIP }) => (nodeName === node && podIP ? podIP : []));
    if (!addresses.includes(boundAddress)) return wasOfPod ? addresses[0] : undefined;
    wasOfPod = true;
    return undefined;
  };
}
