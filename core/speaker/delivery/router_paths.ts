import { sharedLinks } from "#core/cluster/mod.ts";
import type { Target } from "#core/delivery/mod.ts";
import { type Mac, parseAddress, prefixContains } from "#core/net/mod.ts";
import type { View } from "../part.ts";
import type { CheckingNodes } from "./check_paths.ts";

export interface Router {
  readonly peer: string;
  readonly address: string;
  /** Known only for an IPv4 session. */
  readonly mac: Mac | undefined;
}

/** Those of the established sessions; `before` if they are the same. The kernel has just resolved a new one. */
export function routersOf({ bgp, tables }: View<"bgp">, before: readonly Router[]): readonly Router[] {
  const up = (bgp?.sessions ?? []).filter(({ state }) => state === "Established");
  const keyOf = ({ peer, address }: Omit<Router, "mac">): string => `${peer} ${address}`;
  if (up.map(keyOf).join() === before.map(keyOf).join()) return before;
  const macs = tables.neighbourMacs();
  return up.map(({ peer, address }) => ({ peer, address, mac: macs.get(address) }));
}

/** Through the router to a port of another node on its link, in the family of `like`. */
export function routerTarget(
  { address: router, mac }: Router,
  like: string,
  { own, others }: CheckingNodes,
  port: number,
): Target | undefined {
  const isIpv6 = like.includes(":");
  for (const other of others) {
    const links = sharedLinks(own.facts, other.facts);
    const linkOf = (text: string): string | undefined => {
      const address = parseAddress(text);
      return address && links.find(({ prefix }) => prefixContains(prefix, address))?.from;
    };
    const from = linkOf(router);
    const address = other.addresses?.find((text) => text.includes(":") === isIpv6 && linkOf(text) === from);
    if (from && address && mac) return { address, from, port, macs: [mac], isRouter: true };
  }
  return undefined;
}
