import { type ClusterState, compareNames, peersOf } from "#core/cluster/mod.ts";
import type { BgpPeer } from "#core/config/mod.ts";
import { type Family, formatAddress, parseAddress } from "#core/net/mod.ts";

/** What the router of a BGPPeer needs: a session with each node, whose routes it accepts and to which it sends none. */
export interface RouterSide {
  readonly peer: string;
  readonly frr: string;
  readonly bird: string;
  /** The texts have {@link passwordPlaceholder} instead. */
  readonly hasPassword: boolean;
}

const passwordPlaceholder = "PASSWORD";

/** One node, as the router sees it. */
interface Neighbor {
  readonly node: string;
  readonly address: string;
  readonly asn: number;
  readonly routerAsn: number;
  readonly families: readonly Family[];
  readonly peer: BgpPeer;
}

/** Undefined unless the nodes have one router with a known address and AS number. */
export function routerSide(state: ClusterState, name: string): RouterSide | undefined {
  const neighbors = neighborsOf(state, name);
  const routers = new Set(neighbors.map(({ routerAsn, peer }) => `${routerAsn} ${peer.peerAddress?.value}`));
  const [first] = neighbors;
  if (!first || routers.size > 1) return undefined;
  return {
    peer: name,
    frr: frrText(neighbors, first),
    bird: birdText(neighbors, first),
    hasPassword: hasPassword(first.peer),
  };
}

function neighborsOf({ nodes, config }: ClusterState, name: string): Neighbor[] {
  return [...nodes.values()]
    .sort((a, b) => compareNames(a.name, b.name))
    .flatMap((node): Neighbor | [] => {
      const peer = peersOf(node, config.peers).find((one) => one.name === name);
      if (!peer?.peerAddress) return [];
      const { family } = peer.peerAddress;
      const asn = peer.localASN ?? peer.myASN;
      const routerAsn = peer.peerASN ?? (peer.dynamicASN === "internal" ? asn : undefined);
      const address = peer.sourceAddress
        ? formatAddress(peer.sourceAddress)
        : node.internalIPs.find((text) => parseAddress(text)?.family === family);
      if (address === undefined || routerAsn === undefined) return [];
      const families: Family[] = peer.dualStackAddressFamily ? ["ipv4", "ipv6"] : [family];
      return { node: node.name, address, asn, routerAsn, families, peer };
    });
}

function hasPassword({ password, passwordSecret }: BgpPeer): boolean {
  return Boolean(password || passwordSecret);
}

/** Settings of a BGPPeer that the router must match: FRR's words after `neighbor NAME`, and BIRD's line. */
const options: readonly { isSet(peer: BgpPeer): boolean; frr: string; bird: string }[] = [
  { isSet: hasPassword, frr: `password ${passwordPlaceholder}`, bird: `password "${passwordPlaceholder}";` },
  { isSet: (peer) => peer.ebgpMultiHop, frr: "ebgp-multihop", bird: "multihop;" },
  { isSet: (peer) => peer.isTtlSecured === true, frr: "ttl-security hops 1", bird: "ttl security on;" },
  { isSet: (peer) => peer.bfdProfile !== undefined, frr: "bfd", bird: "bfd on;" },
  { isSet: (peer) => peer.connection === undefined, frr: "passive", bird: "passive on;" },
];

const bgpPort = 179;

/** Without a route map in each direction FRR exchanges no routes over eBGP (RFC 8212). */
function frrText(neighbors: readonly Neighbor[], { routerAsn, families, peer }: Neighbor): string {
  return lines(
    peer.peerPort === bgpPort ? [] : `! Start bgpd with -p ${peer.peerPort}`,
    "route-map METALLB-IN permit 10",
    "exit",
    "route-map METALLB-OUT deny 10",
    "exit",
    `router bgp ${routerAsn}`,
    " neighbor metallb peer-group",
    options.filter(({ isSet }) => isSet(peer)).map(({ frr }) => ` neighbor metallb ${frr}`),
    neighbors.flatMap(({ address, asn, node }) => [
      ` neighbor ${address} remote-as ${asn}`,
      ` neighbor ${address} peer-group metallb`,
      ` neighbor ${address} description ${node}`,
    ]),
    families.flatMap((family) => [
      ` address-family ${family} unicast`,
      "  neighbor metallb activate",
      "  neighbor metallb route-map METALLB-IN in",
      "  neighbor metallb route-map METALLB-OUT out",
      " exit-address-family",
    ]),
    "exit",
  );
}

function birdText(neighbors: readonly Neighbor[], { routerAsn, asn, families, peer }: Neighbor): string {
  return lines(
    "# Leave out the protocols that your bird.conf has already.",
    "protocol device {}",
    peer.bfdProfile === undefined ? [] : "protocol bfd {}",
    // Over several hops BIRD looks for a route to the node in its own table.
    peer.ebgpMultiHop ? `protocol direct { ${families.join("; ")}; }` : [],
    families.flatMap((family) => [
      "protocol kernel {",
      peer.ebgpMultiHop ? "  learn; merge paths on;" : "  merge paths on;",
      `  ${family} { export where source = RTS_BGP; };`,
      "}",
    ]),
    "",
    "# A drained node marks its routes with GRACEFUL_SHUTDOWN (RFC 8326).",
    "filter metallb_in {",
    "  if (65535, 0) ~ bgp_community then bgp_local_pref = 0;",
    "  accept;",
    "}",
    "",
    "template bgp metallb {",
    `  local ${peer.peerPort === bgpPort ? "" : `port ${peer.peerPort} `}as ${routerAsn};`,
    // BIRD takes an iBGP neighbor for a distant one, and would look for a route to its next hop.
    asn === routerAsn && !peer.ebgpMultiHop ? "  direct;" : [],
    // After a mistake BIRD would refuse the node for one to five minutes.
    "  error wait time 1, 10;",
    options.filter(({ isSet }) => isSet(peer)).map(({ bird }) => `  ${bird}`),
    families.map((family) => `  ${family} { import filter metallb_in; export none; };`),
    "}",
    neighbors.map(
      (one, index) =>
        `protocol bgp metallb${index + 1} from metallb { neighbor ${one.address} as ${one.asn}; } # ${one.node}`,
    ),
  );
}

function lines(...parts: (string | readonly string[])[]): string {
  return `${parts.flat().join("\n")}\n`;
}
