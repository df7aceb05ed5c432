import { type ClusterState, compareNames, peersOf } from "#core/cluster/mod.ts";
import type { BgpPeer } from "#core/config/mod.ts";
import {
  type Family,
  formatAddress,
  type IpAddress,
  parseAddress,
  parsePrefix,
  prefixContains,
} from "#core/net/mod.ts";
import { shell } from "#core/shell/mod.ts";

/** The configuration in each router's syntax. The texts for RouterOS and VyOS follow the manuals, and were never run. */
type RouterTexts = Readonly<Record<"frr" | "bird" | "routeros" | "vyos", string>>;

/** What the router of a BGPPeer needs: a session with each node, whose routes it accepts and to which it sends none. */
export interface RouterSide extends RouterTexts {
  readonly peer: string;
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
    routeros: routerOsText(neighbors, first),
    vyos: vyosText(neighbors, first),
    hasPassword: hasPassword(first.peer),
  };
}

function neighborsOf(state: ClusterState, name: string): Neighbor[] {
  const reports = new Map(state.speakers.announcers.states().map((report) => [report.node, report]));
  const ends = [...state.nodes.values()]
    .sort((a, b) => compareNames(a.name, b.name))
    .flatMap((node) => {
      const peer = peersOf(node, state.config.peers).find((one) => one.name === name);
      if (!peer?.peerAddress) return [];
      const { interfaces = [], facts } = reports.get(node.name) ?? {};
      const own = [...node.internalIPs, ...interfaces.flatMap(({ addresses }) => addresses)];
      const subnets = facts?.interfaces.flatMap(({ connected }) => connected) ?? [];
      const source = peer.sourceAddress && formatAddress(peer.sourceAddress);
      const chosen = kernelsChoice(peer.peerAddress, node.internalIPs, own, subnets);
      return { node: node.name, peer, family: peer.peerAddress.family, own, source, chosen };
    });
  const known = new Set([
    ...[...state.nodes.values()].flatMap(({ internalIPs }) => internalIPs),
    ...ends.flatMap(({ own }) => own),
  ]);
  return ends.flatMap(({ node, peer, family, own, source, chosen }): Neighbor[] => {
    const asn = peer.localASN ?? peer.myASN;
    const routerAsn = peer.peerASN ?? (peer.dynamicASN === "internal" ? asn : undefined);
    if (routerAsn === undefined) return [];
    const families: Family[] = peer.dualStackAddressFamily ? ["ipv4", "ipv6"] : [family];
    const at = (address: string | undefined, label: string): Neighbor[] =>
      address === undefined ? [] : [{ node: label, address, asn, routerAsn, families, peer }];
    if (source === undefined) return at(chosen, node);
    if (own.includes(source)) return at(source, node);
    // A node that lacks the sourceAddress connects from the kernel's choice.
    if (known.has(source)) return at(chosen, node);
    const sharing = ends.filter((end) => end.source === source);
    // Speakers do not report every interface, so any of the nodes may have it.
    if (sharing.length === 1) return at(source, node);
    return [...(sharing[0]?.node === node ? at(source, "sourceAddress") : []), ...at(chosen, node)];
  });
}

/** The node's address in the router's subnet, or else its InternalIP of that family. */
function kernelsChoice(
  router: IpAddress,
  internalIPs: readonly string[],
  own: readonly string[],
  subnets: readonly string[],
): string | undefined {
  const shared = subnets
    .flatMap((text) => parsePrefix(text) ?? [])
    .filter((one) => prefixContains(one, router));
  const near = own
    .flatMap((text) => parseAddress(text) ?? [])
    .find((address) => shared.some((one) => prefixContains(one, address)));
  return near
    ? formatAddress(near)
    : internalIPs.find((text) => parseAddress(text)?.family === router.family);
}

function hasPassword({ password, passwordSecret }: BgpPeer): boolean {
  return Boolean(password || passwordSecret);
}

/** A setting of a BGPPeer that the router must match. */
interface Option extends RouterTexts {
  isSet(peer: BgpPeer): boolean;
}

const options: readonly Option[] = [
  {
    isSet: hasPassword,
    frr: `password ${passwordPlaceholder}`,
    bird: `password "${passwordPlaceholder}";`,
    routeros: `tcp-md5-key="${passwordPlaceholder}"`,
    vyos: `password '${passwordPlaceholder}'`,
  },
  {
    isSet: (peer) => peer.ebgpMultiHop,
    frr: "ebgp-multihop",
    bird: "multihop;",
    routeros: "multihop=yes",
    vyos: "ebgp-multihop 255",
  },
  {
    isSet: (peer) => peer.isTtlSecured === true,
    frr: "ttl-security hops 1",
    bird: "ttl security on;",
    routeros: "local.ttl=255 remote.ttl=255",
    vyos: "ttl-security hops 1",
  },
  {
    isSet: (peer) => peer.bfdProfile !== undefined,
    frr: "bfd",
    bird: "bfd on;",
    routeros: "use-bfd=yes",
    vyos: "bfd",
  },
  {
    isSet: (peer) => peer.connection === undefined,
    frr: "passive",
    bird: "passive on;",
    routeros: "connect=no",
    vyos: "passive",
  },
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

/** RouterOS has instances since 7.20. */
function routerOsText(neighbors: readonly Neighbor[], { routerAsn, families, peer }: Neighbor): string {
  const common = [
    `afi=${families.map((family) => (family === "ipv4" ? "ip" : family)).join(",")}`,
    "output.filter-chain=metallb-out listen=yes",
    ...(peer.peerPort === bgpPort ? [] : [`local.port=${peer.peerPort}`]),
    ...options.filter(({ isSet }) => isSet(peer)).map(({ routeros }) => routeros),
  ].join(" ");
  return lines(
    "/routing bgp instance",
    `add name=metallb as=${routerAsn}`,
    "# ECMP. A version that refuses this line sends all traffic to one node.",
    `set metallb multipath=${Math.max(neighbors.length, 2)}`,
    "/routing filter rule",
    'add chain=metallb-out rule="reject"',
    peer.bfdProfile === undefined
      ? []
      : ["/routing bfd configuration", ...neighbors.map(({ address }) => `add addresses=${address}`)],
    "/routing bgp connection",
    neighbors.flatMap(({ node, address, asn }) => [
      `add name=metallb-${node} instance=metallb local.role=${asn === routerAsn ? "ibgp" : "ebgp"} \\`,
      `  remote.address=${address} remote.as=${asn} \\`,
      `  ${common}`,
    ]),
  );
}

/** VyOS 1.4 and newer. */
function vyosText(neighbors: readonly Neighbor[], { routerAsn, families, peer }: Neighbor): string {
  const group = "set protocols bgp peer-group metallb";
  return lines(
    peer.peerPort === bgpPort ? [] : `# VyOS listens on port ${bgpPort}: remove peerPort from the BGPPeer.`,
    "set policy route-map METALLB-IN rule 10 action permit",
    "set policy route-map METALLB-OUT rule 10 action deny",
    `set protocols bgp system-as ${routerAsn}`,
    options.filter(({ isSet }) => isSet(peer)).map(({ vyos }) => `${group} ${vyos}`),
    families.flatMap((family) => [
      `${group} address-family ${family}-unicast route-map import METALLB-IN`,
      `${group} address-family ${family}-unicast route-map export METALLB-OUT`,
    ]),
    neighbors.flatMap(({ address, asn, node }) =>
      [`remote-as ${asn}`, "peer-group metallb", shell`description ${node}`].map(
        (setting) => `set protocols bgp neighbor ${address} ${setting}`,
      ),
    ),
  );
}

function lines(...parts: (string | readonly string[])[]): string {
  return `${parts.flat().join("\n")}\n`;
}
