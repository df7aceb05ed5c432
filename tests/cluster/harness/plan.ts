/** The machines and their addresses. LAN and router are those of the sandbox, so that `docs/examples` apply. */
export const nodes = ["node1", "node2", "node3"] as const;
export type NodeName = (typeof nodes)[number];
export type Machine = NodeName | "router" | "control" | "client";

export interface ByFamily {
  readonly ipv4: string;
  readonly ipv6: string;
}

/** The families of a cluster's nodes, Pods and Services. The first is the primary one. */
export type Families = readonly [keyof ByFamily, ...(keyof ByFamily)[]];
export const dualStack: Families = ["ipv4", "ipv6"];
export const ipv6Only: Families = ["ipv6"];

export function inFamilies(values: ByFamily, families: Families): string[] {
  return families.map((family) => values[family]);
}

/** An address as the host of a URL. */
export function hostOf(address: string): string {
  return address.includes(":") ? `[${address}]` : address;
}

export const podNetwork: ByFamily = { ipv4: "10.244.0.0/16", ipv6: "fd00:10:244::/48" };
export const serviceNetwork: ByFamily = { ipv4: "10.96.0.0/16", ipv6: "fd00:10:96::/112" };

const hostNumbers: Record<Machine, number> = {
  router: 1,
  control: 10,
  node1: 11,
  node2: 12,
  node3: 13,
  client: 100,
};

export const machines = Object.keys(hostNumbers) as Machine[];

export function isNode(name: string): name is NodeName {
  return nodes.includes(name as NodeName);
}

export function addressesOf(machine: Machine): ByFamily {
  return { ipv4: `192.168.1.${hostNumbers[machine]}`, ipv6: `fd00:1::${hostNumbers[machine]}` };
}

export function macOf(machine: Machine): string {
  return `02:00:00:00:01:${hostNumbers[machine].toString(16).padStart(2, "0")}`;
}

export function podCidrsOf(node: NodeName): ByFamily {
  return { ipv4: `10.244.${hostNumbers[node]}.0/24`, ipv6: `fd00:10:244:${hostNumbers[node]}::/64` };
}

/** The address of docs/examples/api_server/service.yaml, which the API server's certificate has. */
export const apiAddress = "192.168.1.249";

/** Where a test can start a registry. The nodes accept the API server's certificate there. */
export const registryHost = `${addressesOf("control").ipv4}:5000`;

/** The shell commands that give a machine its network namespace and plug it into the LAN. */
export function plugIn(machine: Machine, families: Families): string {
  const { ipv4, ipv6 } = addressesOf(machine);
  const ownAddresses = inFamilies({ ipv4: `${ipv4}/24`, ipv6: `${ipv6}/64` }, families);
  const forwards = Number(machine === "router" || isNode(machine));
  const sysctls = [
    ...["all", "default"].flatMap((scope) => [
      `net.ipv6.conf.${scope}.accept_dad=0`,
      // Requests over BGP must keep going through the router.
      `net.ipv6.conf.${scope}.accept_redirects=0`,
      `net.ipv4.conf.${scope}.send_redirects=0`,
      `net.ipv4.conf.${scope}.rp_filter=0`,
    ]),
    `net.ipv4.ip_forward=${forwards}`,
    `net.ipv6.conf.all.forwarding=${forwards}`,
    "net.ipv4.fib_multipath_hash_policy=1",
    "net.ipv6.fib_multipath_hash_policy=1",
  ];
  const route = (to: ByFamily, via: Machine): string[] =>
    families.map((family) => `route add ${to[family]} via ${addressesOf(via)[family]}`);
  const reachesPods = machine === "control" || isNode(machine);
  const inside = [
    "link set lo up",
    "link set eth0 up",
    ...ownAddresses.map((address) => `address add ${address} dev eth0`),
    ...(machine === "router" ? [] : route({ ipv4: "0.0.0.0/0", ipv6: "::/0" }, "router")),
    ...nodes.flatMap((node) => (reachesPods && node !== machine ? route(podCidrsOf(node), node) : [])),
  ];
  return [
    `ip netns add ${machine}`,
    `ip netns exec ${machine} sysctl -qw ${sysctls.join(" ")}`,
    `ip link add ${machine} up master lan type veth peer eth0 address ${macOf(machine)} netns ${machine}`,
    ...inside.map((command) => `ip -n ${machine} ${command}`),
  ].join("\n");
}
