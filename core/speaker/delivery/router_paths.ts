import { sharedLinks } from "#core/cluster/mod.ts";
import type { RouterPath } from "#core/delivery/mod.ts";
import { type Mac, parseAddress, prefixContains } from "#core/net/mod.ts";
import type { View } from "../part.ts";
import type { CheckingNodes } from "./check_paths.ts";

interface Session {
  readonly peer: string;
  readonly address: string;
  readonly state?: string;
}

/** The routers that can be checked: those with an IPv4 session, on a link that this node shares with another one. */
export class RouterPaths {
  #routers: readonly (Session & { readonly mac: Mac })[] = [];
  #established = "";

  /** Returns true if other sessions are established now. The kernel has just resolved their routers. */
  follow({ bgp, tables }: View): boolean {
    const up = (bgp?.sessions ?? []).filter(({ state }) => state === "Established");
    const established = up.map(({ peer, address }) => `${peer} ${address}`).join();
    if (established === this.#established) return false;
    this.#established = established;
    const macs = tables.neighbourMacs();
    this.#routers = up.flatMap((session) => {
      const mac = macs.get(session.address);
      return mac === undefined ? [] : { ...session, mac };
    });
    return true;
  }

  /** To each router that was sent a route for this address of the Service. */
  of(service: string, address: string, nodes: CheckingNodes, { routes, settings }: View): RouterPath[] {
    const isIpv6 = address.includes(":");
    return this.#routers.flatMap(({ peer, address: router, mac }) => {
      const other = routes.isSent(service, peer, isIpv6) && nodeBeside(router, isIpv6, nodes);
      if (!other) return [];
      const toNode = { ...other, port: settings.memberlistPort, macs: [mac], isRouter: true } as const;
      return { peer, toNode };
    });
  }
}

/** The address of another node on the router's link, and this node's interface there. */
function nodeBeside(
  router: string,
  isIpv6: boolean,
  { own, others }: CheckingNodes,
): { address: string; from: string } | undefined {
  for (const other of others) {
    const links = sharedLinks(own.facts, other.facts);
    const linkOf = (text: string): string | undefined => {
      const address = parseAddress(text);
      return address && links.find(({ prefix }) => prefixContains(prefix, address))?.from;
    };
    const from = linkOf(router);
    const address = other.addresses?.find((text) => text.includes(":") === isIpv6 && linkOf(text) === from);
    if (from !== undefined && address !== undefined) return { address, from };
  }
  return undefined;
}
