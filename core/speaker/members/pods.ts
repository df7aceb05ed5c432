import type { ReadyPods } from "#core/ipam/mod.ts";
import { formatAddress, parseAddress } from "#core/net/mod.ts";

/** Whoever may write an EndpointSlice chooses these texts, and they go into a script. */
export function podsIn({ pods }: ReadyPods): { address: string; node: string }[] {
  return pods.split(",").flatMap((pod) => {
    const [text = "", node = ""] = pod.split(" ");
    const address = parseAddress(text);
    return address ? { address: formatAddress(address), node } : [];
  });
}

/** The slice with only the Pods on these nodes, unless it has none. */
export function podsOn(nodes: ReadonlySet<string>, slice: ReadyPods): ReadyPods[] {
  const pods = slice.pods.split(",").filter((pod) => nodes.has(pod.split(" ")[1] ?? ""));
  return pods.length > 0 ? [{ ...slice, pods: pods.join() }] : [];
}
