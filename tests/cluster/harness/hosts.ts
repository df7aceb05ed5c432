/** What a real host runs besides Kubernetes: a firewall, and an overlay for the Pods. node.sh runs the script at each boot. */
import { cardsOf, hasServersOnNodes, nodesOf, type Shape } from "../../network/shapes.ts";
import { documented } from "./docs.ts";
import {
  addressesOf,
  type Families,
  inFamilies,
  isNode,
  type NodeName,
  podCidrsOf,
  podNetwork,
} from "./plan.ts";

/** Each firewall's program, which is also the name of its Debian package and of its section in the manual. */
export const firewalls = ["ufw", "firewalld"] as const;

export interface Hosts {
  readonly firewall?: (typeof firewalls)[number];
  /** The Pod network uses VXLAN, and masquerades what leaves it, as the flannel of K3s does. */
  readonly hasOverlay?: boolean;
}

/** VXLAN takes 50 bytes of each frame. */
export const overlayMtu = 1_450;
const startFirewalld = `mkdir -p /run/dbus
dbus-daemon --system --fork --nopidfile
firewalld --nofork --nopid &
until firewall-cmd --state; do sleep 0.2; done`;

export function bootScript(hosts: Hosts, shape: Shape, node: NodeName, families: Families): string {
  return [
    hosts.hasOverlay ? overlayScript(shape, node, families) : "",
    hosts.firewall === "firewalld" ? startFirewalld : "",
    hosts.firewall ? firewallScript(hosts.firewall, shape, families) : "",
  ].join("\n");
}

/** The commands of the manual. The client is in none of the lists, although it shares the nodes' subnet. */
function firewallScript(firewall: string, shape: Shape, families: Families): string {
  const addresses = (machines: readonly string[]): string =>
    machines
      .flatMap((machine) => cardsOf(shape, machine).flatMap((card) => inFamilies(card, families)))
      .join(" ");
  const cluster = Object.keys(shape.machines).filter((name) => isNode(name) || name === "control");
  // The manual leaves the ports of the API server and etcd to the distribution.
  const controlPlane = `for from in $NODES; do ufw allow proto tcp from "$from" to any port 6443,2380; done`;
  return `NODES="${addresses(cluster)}" ROUTERS="${addresses(["router"])}" PODS="${inFamilies(podNetwork, families).join(" ")}"
${firewall === "ufw" && hasServersOnNodes(shape) ? controlPlane : ""}
${documented("docs/firewalls.md", firewall)}`;
}

/** A node's end of the tunnel has the first address of its Pod CIDR. The routes replace the direct ones. */
function overlayScript(shape: Shape, node: NodeName, families: Families): string {
  const macOf = (name: NodeName): string =>
    `02:fa:00:00:00:${shape.machines[name].host.toString(16).padStart(2, "0")}`;
  const endOf = (cidr: string): string => cidr.replace(/\/.*/, "");
  const cidrsOf = (name: NodeName): string[] => inFamilies(podCidrsOf(name, shape), families);
  const toOthers = nodesOf(shape)
    .filter((other) => other !== node)
    .flatMap((other) => [
      `bridge fdb add ${macOf(other)} dev flannel.1 dst ${addressesOf(other, shape).ipv4}`,
      ...cidrsOf(other).flatMap((cidr) => [
        `ip neighbour add ${endOf(cidr)} lladdr ${macOf(other)} dev flannel.1`,
        // Some kernels refuse an IPv6 gateway with `onlink` while its route leads through another interface.
        `ip route replace ${cidr} dev flannel.1`,
        `ip route replace ${cidr} via ${endOf(cidr)} dev flannel.1 onlink`,
      ]),
    ]);
  const masquerades = families.map((family) => {
    const [program, pods] = [family === "ipv4" ? "iptables" : "ip6tables", podNetwork[family]];
    return `${program} -t nat -A POSTROUTING -s ${pods} ! -d ${pods} -j MASQUERADE`;
  });
  const tunnel = `type vxlan id 1 local ${addressesOf(node, shape).ipv4} dstport 8472 nolearning`;
  return [
    `ip link add flannel.1 up address ${macOf(node)} mtu ${overlayMtu} ${tunnel}`,
    ...cidrsOf(node).map((cidr) => `ip address add ${endOf(cidr)} dev flannel.1`),
    ...toOthers,
    ...masquerades,
  ].join("\n");
}
