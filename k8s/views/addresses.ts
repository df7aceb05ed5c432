/**
 * The addresses in Kubernetes' own objects. The API server accepts forms that most parsers refuse, such as `010.0.0.1`
 * (KEP-4858), and does not validate some fields at all, such as the addresses of a Node.
 */
import type * as v from "valibot";
import type { ServiceView } from "#core/ipam/mod.ts";
import { type AddressText, canonicalAddress, canonicalPrefix, type PrefixText } from "#core/net/mod.ts";
import { listOf, none, objectOf, text } from "./shape.ts";

/** Kubernetes ignores leading zeros, so kube-proxy serves `010.0.0.1` as 10.0.0.1. */
function withoutLeadingZeros(written: string): string {
  return written.replace(/(?<=^|[.:/])0+(?=[\da-f])/gi, "");
}

/** The address that Kubernetes reads in the text. Undefined for anything else, such as `None` or a host name. */
export function kubernetesAddress(written: string): AddressText | undefined {
  return canonicalAddress(written) ?? canonicalAddress(withoutLeadingZeros(written));
}

/** Leaves out the texts that are not addresses. */
export function kubernetesAddresses(texts: readonly string[]): readonly AddressText[] {
  return texts.length === 0 ? none : texts.map(kubernetesAddress).filter((each) => each !== undefined);
}

/** Leaves out the texts that are not prefixes. The API server allows spaces around a source range. */
export function kubernetesPrefixes(texts: readonly string[]): readonly PrefixText[] {
  return texts.flatMap((written) => canonicalPrefix(withoutLeadingZeros(written.trim())) ?? []);
}

export const serviceStatusSchema = objectOf({
  loadBalancer: objectOf({ ingress: listOf({ ip: text, hostname: text }) }),
});

type Ingress = Pick<ServiceView, "ingress" | "unreadableIngress" | "hasIrregularIngress">;
export const noIngress: Ingress = { ingress: none };

/**
 * Leading zeros make an address in the status unreadable, as they do for MetalLB. The controller never writes them, so it has
 * not allocated that address.
 */
export function ingressOf(status: v.InferOutput<typeof serviceStatusSchema>): Ingress {
  const entries = status?.loadBalancer?.ingress ?? none;
  if (entries.length === 0) return noIngress;
  const read = entries.map(({ ip }) => (ip ? canonicalAddress(ip) : undefined));
  const unreadable = entries.flatMap(({ ip }, at) => (ip && !read[at] ? ip : []));
  const isIrregular = entries.some(({ ip, hostname }, at) => hostname || (ip && ip !== read[at]));
  return {
    ingress: read.filter((each) => each !== undefined),
    unreadableIngress: unreadable.length > 0 ? unreadable : undefined,
    hasIrregularIngress: isIrregular || undefined,
  };
}
