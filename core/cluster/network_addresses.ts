/*
 * Collects the addresses of the network's own devices, which automatic allocation skips: the nodes' default gateways, the addresses on
 * the nodes' interfaces, the addresses that their subnets keep for themselves, and the routers that the configuration names.
 *
 * Allocation never waits for a speaker, so it uses whatever is known. A node's last report stays valid until its next one, also while
 * its speaker is replaced or cannot be read.
 */
import type { Config } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { NetworkAddresses, NodeView } from "#core/ipam/mod.ts";
import {
  formatAddress,
  type IpAddress,
  isInPrefixes,
  type Prefix,
  parseAddresses,
  parsePrefix,
  prefixToRange,
} from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { SpeakerState } from "./shapes/mod.ts";

/** Service proxies put the addresses of all Services on these interfaces: kube-proxy in IPVS mode, and kube-router. */
const proxyInterfaces: readonly string[] = ["kube-ipvs0", "kube-dummy-if"];

/**
 * An address still counts for this long after it has left a node. kube-vip and keepalived move an address to another node, whose
 * report comes later, and a pending Service would get the address in between.
 */
const lingerMs = 60_000;

/** One kind of address, by node. */
class Source {
  readonly #byNode = new Map<string, readonly IpAddress[]>();
  #lingering: { readonly addresses: readonly IpAddress[]; readonly untilMs: SteadyMs }[] = [];

  /** Returns whether the node's addresses have changed. */
  set(node: string, texts: readonly string[], now: SteadyMs): boolean {
    const before = this.#byNode.get(node) ?? [];
    const addresses = parseAddresses(texts);
    if (isEqual(before, addresses)) return false;
    if (before.length > 0) this.#lingering.push({ addresses: before, untilMs: now + lingerMs });
    if (addresses.length > 0) this.#byNode.set(node, addresses);
    else this.#byNode.delete(node);
    return true;
  }

  nextDeadline(): SteadyMs {
    return this.#lingering[0]?.untilMs ?? Infinity;
  }

  expire(now: SteadyMs): void {
    this.#lingering = this.#lingering.filter(({ untilMs }) => untilMs > now);
  }

  all(): IpAddress[] {
    return [...this.#byNode.values(), ...this.#lingering.map(({ addresses }) => addresses)].flat();
  }
}

export class KnownNetwork {
  /** Increases with each change of what the nodes contribute to {@link addresses}. */
  revision = 0;
  readonly #internalIPs = new Source();
  readonly #onInterfaces = new Source();
  readonly #gateways = new Source();
  readonly #edges = new Source();
  readonly #sources = [this.#internalIPs, this.#onInterfaces, this.#gateways, this.#edges];

  /** Without a view, the Node has been deleted. */
  setNode(name: string, view: NodeView | undefined, now: SteadyMs): void {
    if (this.#internalIPs.set(name, view?.internalIPs ?? [], now)) this.revision++;
    if (!view) this.setReport({ node: name }, now);
  }

  setReport(
    {
      node,
      interfaces = [],
      gateways = [],
      facts,
    }: Pick<SpeakerState, "node" | "interfaces" | "gateways" | "facts">,
    now: SteadyMs,
  ): void {
    const own = interfaces.flatMap(({ name, addresses }) =>
      proxyInterfaces.includes(name) ? [] : addresses,
    );
    if (this.#onInterfaces.set(node, own, now)) this.revision++;
    if (this.#gateways.set(node, gateways, now)) this.revision++;
    // A route to a link is no subnet, and all its addresses can work.
    const subnets = (facts?.interfaces ?? [])
      .flatMap(({ connected }) => connected.flatMap((text) => parsePrefix(text) ?? []))
      .filter((subnet) => own.some((address) => isInPrefixes(address, [subnet])));
    if (this.#edges.set(node, subnets.flatMap(edgesOf).map(formatAddress), now)) this.revision++;
  }

  /** The addresses that no host can have in the nodes' subnets. */
  edges(): IpAddress[] {
    return this.#edges.all();
  }

  nextDeadline(): SteadyMs {
    return Math.min(...this.#sources.map((source) => source.nextDeadline()));
  }

  tick(now: SteadyMs): void {
    if (this.nextDeadline() > now) return;
    for (const source of this.#sources) source.expire(now);
    this.revision++;
  }

  addresses({ pools, peers }: Config): NetworkAddresses {
    const returnGateways = pools.flatMap(({ policy: { returnVia } = {} }) =>
      typeof returnVia === "object" ? returnVia.map(({ address }) => address) : [],
    );
    return {
      gateways: [...this.#gateways.all(), ...returnGateways],
      hosts: [
        ...this.#internalIPs.all(),
        ...this.#onInterfaces.all(),
        ...this.edges(),
        ...peers.flatMap(({ peerAddress }) => peerAddress ?? []),
      ],
    };
  }
}

/**
 * Returns an IPv4 subnet's network and broadcast address, or an IPv6 subnet's subnet-router anycast address (RFC 4291, 2.6.1). A
 * point-to-point subnet has none of them (RFC 3021, RFC 6164).
 */
function edgesOf(subnet: Prefix): IpAddress[] {
  const { first, last } = prefixToRange(subnet);
  if (last.value - first.value < 2n) return [];
  return first.family === "ipv4" ? [first, last] : [first];
}
