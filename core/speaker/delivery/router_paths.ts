/*
 * Finds the BGP routers that the delivery check tests, and the packets' path through them (core/delivery/router_attempt.ts).
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
import { sharedLinks } from "#core/cluster/mod.ts";
import type { Destination } from "#core/delivery/mod.ts";
import { isInPrefixes, type Mac } from "#core/net/mod.ts";
import type { View } from "../part.ts";
import type { CheckingNodes } from "./check_paths.ts";

/** The router of an established BGP session. */
export interface Router {
  /** The name of the BGPPeer. */
  readonly peer: string;
  readonly address: string;
  /** The router's MAC address, which is known only for an IPv4 session. */
  readonly mac: Mac | undefined;
}

/**
 * Returns the routers of the established sessions, or `before` if they are the same. The kernel has just resolved a new
 * router's MAC.
 */
export function routersOf({ bgp, tables }: View<"bgp">, before: readonly Router[]): readonly Router[] {
  const up = (bgp?.sessions ?? []).filter(({ state }) => state === "Established");
  const keyOf = ({ peer, address }: Omit<Router, "mac">): string => `${peer} ${address}`;
  if (up.map(keyOf).join() === before.map(keyOf).join()) return before;
  const macs = tables.neighbourMacs();
  return up.map(({ peer, address }) => ({ peer, address, mac: macs.get(address) }));
}

/**
 * Returns a destination that leads through the router to a port of another node on its link, in the IP family of the address
 * `like`. A reply from there shows that the router forwards packets within the LAN at all.
 */
export function destinationThroughRouter(
  { address: router, mac }: Router,
  like: string,
  { own, others }: CheckingNodes,
  port: number,
): Destination | undefined {
  const isIpv6 = like.includes(":");
  for (const other of others) {
    const links = sharedLinks(own.facts, other.facts);
    const linkOf = (text: string): string | undefined =>
      links.find(({ prefix }) => isInPrefixes(text, [prefix]))?.from;
    const from = linkOf(router);
    const address = other.addresses?.find((text) => text.includes(":") === isIpv6 && linkOf(text) === from);
    if (from && address && mac) return { address, from, port, macs: [mac], isRouter: true };
  }
  return undefined;
}
