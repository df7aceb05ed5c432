import type { NodeFacts } from "#core/cluster/mod.ts";
import { isInPrefixes, type Prefix } from "#core/net/mod.ts";
import { gatewayTo, linkOf, pathTo, returnsProbes } from "#core/traffic/mod.ts";

/** The input of {@link ProbedPaths}. A gateway is the address of another node, used as the next hop. */
export interface KnownPaths {
  readonly own: NodeFacts | undefined;
  readonly nodes: ReadonlyMap<string, NodeFacts>;
  /** The subnets of this node. */
  readonly subnets: readonly Prefix[];
  /** One address of a Service for each link that has Services. */
  readonly addresses: readonly string[];
  /** For each gateway, whether its path probes return, if that is known. */
  readonly results: ReadonlyMap<string, boolean | undefined>;
  /** The nodes whose paths count as working until the probes have a result. */
  readonly trusted: ReadonlySet<string>;
}

/** A snapshot can last for months, in which addresses come and go. */
const cachedLinksMax = 32_768;

/** A snapshot of the paths over which this node can forward packets to other nodes, according to its path probes. */
export class ProbedPaths {
  static readonly none = new ProbedPaths({
    own: undefined,
    nodes: new Map(),
    subnets: [],
    addresses: [],
    results: new Map(),
    trusted: new Set(),
  });

  /** Finding a path parses many addresses, and a failover asks for each Service. All addresses of a link share the answer. */
  readonly #links = new Map<string, string>();
  readonly #gateways = new Map<string, { possible: string | undefined; working: string | undefined }>();

  constructor(private readonly known: KnownPaths) {}

  /** Returns the next hop to a node for packets to that address, if the path's probes return. */
  gatewayTo(node: string, address: string): string | undefined {
    return this.#gatewaysTo(node, address).working;
  }

  /** Returns the next hop to a node, whether or not the path's probes return. */
  possibleGateway(node: string, address: string): string | undefined {
    return this.#gatewaysTo(node, address).possible;
  }

  /** Returns a key that is equal for addresses on the same link, which have the same paths. */
  linkOf(address: string): string {
    if (this.#links.size >= cachedLinksMax) this.#links.clear();
    return this.#links.getOrInsertComputed(address, () => linkOf(this.known.subnets, address));
  }

  /** An address of each link that has Services, with the node's subnet that holds it. Smaller subnets come first. */
  links(): { address: string; subnet: Prefix | undefined }[] {
    const subnets = this.known.subnets.toSorted((a, b) => b.length - a.length);
    const links = this.known.addresses.map((address) => ({
      address,
      subnet: subnets.find((subnet) => isInPrefixes(address, [subnet])),
    }));
    return links.sort((a, b) => (b.subnet?.length ?? 0) - (a.subnet?.length ?? 0));
  }

  #gatewaysTo(node: string, address: string): { possible: string | undefined; working: string | undefined } {
    return this.#gateways.getOrInsertComputed(`${node} ${this.linkOf(address)}`, () => {
      const { own, nodes, results, trusted } = this.known;
      const to = nodes.get(node);
      if (!to || !own) return { possible: undefined, working: undefined };
      const gateway = gatewayTo(to, own, address);
      const isWorking = gateway && (!returnsProbes(to) || (results.get(gateway) ?? trusted.has(node)));
      return { possible: pathTo(to, own, address)?.gateway, working: isWorking ? gateway : undefined };
    });
  }
}
