/* Reads the Pods of an EndpointSlice from their compact form, a text such as "10.0.1.5 node1,10.0.2.7 node2". */
import type { ReadyPods } from "#core/ipam/mod.ts";
import { formatAddress, parseAddress } from "#core/net/mod.ts";

/**
 * Returns the address and node of each Pod. Addresses are parsed and formatted again, because whoever may write an
 * EndpointSlice chooses these texts, and they go into a script.
 */
export function podsIn({ pods }: ReadyPods): { address: string; node: string }[] {
  return pods.split(",").flatMap((pod) => {
    const [text = "", node = ""] = pod.split(" ");
    const address = parseAddress(text);
    return address ? { address: formatAddress(address), node } : [];
  });
}

/** Returns the slice with only the Pods on these nodes, or an empty list if it has no such Pod. */
export function podsOn(nodes: ReadonlySet<string>, slice: ReadyPods): ReadyPods[] {
  const pods = slice.pods.split(",").filter((pod) => nodes.has(pod.split(" ")[1] ?? ""));
  return pods.length > 0 ? [{ ...slice, pods: pods.join() }] : [];
}

/** Returns the address of a Pod on that node, and parses no other Pod. */
export function firstPodOn(node: string, slice: ReadyPods): string | undefined {
  const end = `${slice.pods},`.indexOf(` ${node},`);
  if (end < 0) return undefined;
  const pods = slice.pods.slice(slice.pods.lastIndexOf(",", end) + 1, end);
  return podsIn({ ...slice, pods })[0]?.address;
}

export function podCount(slices: readonly ReadyPods[]): number {
  return slices.reduce((count, { pods }) => count + pods.split(",").length, 0);
}
