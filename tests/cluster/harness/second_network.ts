/**
 * A second network for Services, and a client behind it. The nodes' default route stays on the LAN.
 *
 * ```
 * remote ── edge ── eth1 of each node
 *             └── router ── eth0 of each node
 * ```
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ByFamily } from "../../network/shapes.ts";
import { until } from "./client.ts";
import { nodes } from "./plan.ts";
import { cluster } from "./shared.ts";
import { hashSysctls } from "./wiring.ts";

export const edge: ByFamily = { ipv4: "10.20.0.1", ipv6: "fd00:20::1" };
export const remote: ByFamily = { ipv4: "172.30.0.2", ipv6: "fd00:30::2" };

/** Runs a script in a namespace, which may also be a node's. */
export function shellOn(namespace: string, script: string): Promise<string> {
  return cluster.exec("router", "nsenter", `--net=/run/netns/${namespace}`, "bash", "-ec", script);
}

/** Forwards only packets of connections whose first packet it has seen. */
export function setFirewall(namespace: "router" | "edge", isOn: boolean): Promise<string> {
  const rules = "chain forward { type filter hook forward priority 0; ct state invalid drop; }";
  const table = "table inet firewall";
  return shellOn(namespace, `nft 'add ${table}; delete ${table}${isOn ? `; ${table} { ${rules}; }` : ""}'`);
}

export async function addSecondNetwork(): Promise<void> {
  const addresses = (namespace: string, device: string, ipv4: string, ipv6: string): string[] => [
    `ip -n ${namespace} address add ${ipv4}/24 dev ${device}`,
    `ip -n ${namespace} address add ${ipv6}/64 dev ${device}`,
    `ip -n ${namespace} link set ${device} up`,
  ];
  const settings = "ipv6.conf.default.accept_dad=0 ipv4.conf.all.rp_filter=0 ipv4.conf.default.rp_filter=0";
  const script = [
    ...["edge", "remote"].flatMap((name) => [
      `ip netns add ${name}`,
      `ip netns exec ${name} sysctl -qw ${settings.replace(/\S+/g, "net.$&")}`,
      `ip -n ${name} link set lo up`,
    ]),
    "ip netns exec edge sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1",
    `ip netns exec edge sysctl -qw ${hashSysctls.join(" ")}`,
    "ip -n edge link add services type bridge forward_delay 0 mcast_snooping 0",
    ...addresses("edge", "services", edge.ipv4, edge.ipv6),
    ...nodes.flatMap((node, at) => [
      `ip -n edge link add ${node} up master services type veth peer eth1 netns ${node}`,
      ...addresses(node, "eth1", `10.20.0.1${at + 1}`, `fd00:20::1${at + 1}`),
    ]),
    "ip -n edge link add remote type veth peer eth0 netns remote",
    ...addresses("edge", "remote", "172.30.0.1", "fd00:30::1"),
    ...addresses("remote", "eth0", remote.ipv4, remote.ipv6),
    "ip -n remote route add default via 172.30.0.1",
    "ip -n remote route add default via fd00:30::1",
    "ip -n edge link add transit type veth peer transit netns router",
    ...addresses("edge", "transit", "172.31.0.1", "fd00:31::1"),
    ...addresses("router", "transit", "172.31.0.2", "fd00:31::2"),
    "ip -n router route add 172.30.0.0/24 via 172.31.0.1",
    "ip -n router route add fd00:30::/64 via fd00:31::1",
  ];
  await shellOn("router", script.join("\n"));
}

export async function removeSecondNetwork(): Promise<void> {
  // The firewall goes first: if it stayed on, the next tests on this cluster would fail.
  await setFirewall("router", false);
  await stopEdgeDaemons();
  const links = [
    ...nodes.map((node) => `ip -n ${node} link delete eth1`),
    "ip -n router link delete transit",
  ];
  const script = [...links, "ip netns delete edge", "ip netns delete remote"];
  await shellOn("router", script.map((line) => `${line} || true`).join("\n"));
}

const bird = (family: keyof ByFamily, range: string): string => `
protocol kernel { merge paths; ${family} { export where source = RTS_BGP; }; }
protocol bgp { local as 64502; neighbor range ${range} as 64500; dynamic name "${family}_"; ${family} { import all; export none; }; }`;

/** No `listen range`: FRR 8.4 may send nothing to a dynamic neighbour that reconnects at once. */
const frr = `
router bgp 64502
 bgp router-id ${edge.ipv4}
 no bgp ebgp-requires-policy
 no bgp default ipv4-unicast
 neighbor four peer-group
 neighbor four remote-as 64500
 neighbor six peer-group
 neighbor six remote-as 64500
 neighbor four passive
 neighbor six passive
${nodes.map((_, at) => ` neighbor 10.20.0.1${at + 1} peer-group four\n neighbor fd00:20::1${at + 1} peer-group six`).join("\n")}
 address-family ipv4 unicast
  neighbor four activate
  network 172.30.0.0/24
 address-family ipv6 unicast
  neighbor six activate
  network fd00:30::/64
`;

/** AS 64502 on the edge accepts AS 64500. FRR also offers the remote client's networks. */
export async function startEdgeRouter(router: "BIRD" | "FRR"): Promise<void> {
  const start = (name: string, ...argv: string[]): Promise<void> =>
    cluster.startDaemon(`edge-${name}`, "router", ["ip", "netns", "exec", "edge", ...argv]);
  if (router === "BIRD") {
    const file = join(cluster.state, "edge.conf");
    const families = bird("ipv4", "10.20.0.0/24") + bird("ipv6", "fd00:20::/64");
    writeFileSync(file, `router id ${edge.ipv4}; log stderr all; protocol device {} ${families}`);
    await start("bird", "bird", "-f", "-c", file, "-s", "/run/edge.ctl");
    await until("BIRD runs", () => shellOn("edge", "birdc -s /run/edge.ctl show status"));
    return;
  }
  // This /run is the cluster's own.
  await shellOn(
    "edge",
    `rm -rf /run/frr; install -d -o frr -g frr /run/frr; echo '${frr}' >/run/frr/edge.conf`,
  );
  await start("zebra", "/usr/lib/frr/zebra", "-P", "0", "-f", "/dev/null");
  await until("zebra listens", () => shellOn("edge", "ls /run/frr/zserv.api"));
  await start("bgpd", "/usr/lib/frr/bgpd", "-P", "0", "-f", "/run/frr/edge.conf");
  await until("bgpd listens", () => shellOn("edge", "ss -Hltn sport = :179 | grep ."));
}

async function stopEdgeDaemons(): Promise<void> {
  for (const name of ["bird", "bgpd", "zebra"]) await cluster.stop(`edge-${name}`);
}

export async function stopEdgeRouter(): Promise<void> {
  await stopEdgeDaemons();
  const flush = "for ip in 'ip -4' 'ip -6'; do $ip route flush proto bird; $ip route flush proto bgp; done";
  // FRR's routes use nexthop objects, which "ip route flush" may refuse. They go with their nexthops.
  await shellOn("edge", `ip nexthop flush; ${flush}`);
}
