import type { SpeakerPod } from "#core/speaker/mod.ts";

/**
 * The other speakers send to the address of this speaker's Pod. Returns a function that is called with all Pods, and
 * gives that address if it has changed. A bind address that the Pod never had was chosen by the user.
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
