import { inPrefix, prefixOf } from "#core/config/mod.ts";
import {
  type AddressText,
  addressOfText,
  formatAddress,
  type IpAddress,
  sameAddress,
} from "#core/net/mod.ts";
import { reason, reasonText } from "#core/reason/mod.ts";
import type { Draft } from "./draft.ts";

/*
 * A Service of a pool with `metallb.io/prefix-from` holds a host part. When the prefix changes, it gets the same host
 * part in the new prefix. The old address stays at the end of its status for the grace period, because kube-proxy
 * serves only addresses of the status. The allocator need not know it: no pool can allocate it any more.
 */

/** The addresses in the current prefix of the Service's pool, each once. */
export function renumbered({ allocator, lastPool }: Draft, had: readonly IpAddress[]): readonly IpAddress[] {
  const source = allocator.pool(lastPool)?.prefix;
  if (!source) return had;
  const all = had.map((address) => allocator.inCurrentPrefix(address, lastPool));
  const isSame = source.state ? sameAddress : sameHostPart;
  return all.filter((address, at) => all.findIndex((other) => isSame(other, address)) === at);
}

function sameHostPart(a: IpAddress, b: IpAddress): boolean {
  return sameAddress(inPrefix(a, undefined), inPrefix(b, undefined));
}

/** The Service's addresses in former prefixes that are still announced. Notes where its prefix is from. */
export function formerAddresses(draft: Draft): readonly AddressText[] {
  const { allocator, context, view } = draft;
  const holding = allocator.holdingOf(draft.key);
  const pool = allocator.pool(holding[0]?.pool);
  if (!pool?.prefix || holding.every(({ address }) => address.family === "ipv4")) return none;
  const had = context.previous?.addresses ?? view.ingress;
  if (!pool.prefix.state) {
    // The controller restores the pool's annotation from these addresses.
    return had.filter((text) => {
      const old = addressOfText(text);
      return holding.some((held) => held.text !== text && sameHostPart(held.address, old));
    });
  }
  const { current, former } = pool.prefix.state;
  const source = { pool: pool.name, prefix: current, interface: pool.prefix.interface };
  draft.note("noted", reason("prefix.current", source), "pool", pool.name);
  const known = new Set(had);
  return had.filter((text) => {
    const old = addressOfText(text);
    const successor = formatAddress(allocator.inCurrentPrefix(old, pool.name));
    if (successor === text || !holding.some((held) => held.text === successor)) return false;
    if (!known.has(successor)) {
      const message = reasonText(reason("prefix.changed", { ...source, address: text, successor }));
      draft.events.push({ type: "Normal", reason: "PrefixChanged", message });
      known.add(successor);
    }
    if (former[prefixOf(old)] === undefined) return false;
    draft.note("noted", reason("prefix.former", { address: text, successor }), "address", text);
    return true;
  });
}

const none: readonly AddressText[] = [];
