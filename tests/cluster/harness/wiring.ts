/** The shell commands that build a shape from bridges, network namespaces and veth pairs. They run in the switches' namespace. */
import { addressesIn, type ByFamily, cardsOf, nodesOf, racksOf, type Shape } from "../../network/shapes.ts";
import { addressesOf, type Families, inFamilies, isNode, type Machine, podCidrsOf } from "./plan.ts";

/** The values of `fib_multipath_hash_fields` for the two addresses, and for those with the protocol and the two ports. */
export const hashFields = { addresses: 0x03, fiveTuple: 0x37 };

/** The policy 1 can reuse the hash of the client's socket across a veth pair, which a real router cannot. */
export const hashSysctls: string[] = ["ipv4", "ipv6"].flatMap((family) => [
  `net.${family}.fib_multipath_hash_policy=3`,
  `net.${family}.fib_multipath_hash_fields=${hashFields.fiveTuple}`,
]);

/** A switch with an uplink shares that switch's bridge. A fault of the uplink drops the frames between their ports. */
function bridgeOf(shape: Shape, name: string): string {
  const { uplink } = shape.switches[name];
  return uplink ? bridgeOf(shape, uplink) : name;
}

export function addBridges(shape: Shape): string {
  return Object.keys(shape.switches)
    .filter((name) => bridgeOf(shape, name) === name)
    .map((name) => `ip link add ${name} up type bridge forward_delay 0 mcast_snooping 0`)
    .join("\n");
}

/** Gives a machine its network namespace, and plugs each of its cards into its switch. */
export function plugIn(shape: Shape, machine: Machine, families: Families): string {
  const ip = `ip -n ${machine}`;
  const cards = cardsOf(shape, machine).flatMap((card) => {
    const addresses = inFamilies({ ipv4: `${card.ipv4}/24`, ipv6: `${card.ipv6}/64` }, families);
    const peer = `peer ${card.name} address ${card.mac} netns ${machine}`;
    return [
      `ip link add ${card.port} up master ${bridgeOf(shape, card.switch)} type veth ${peer}`,
      `${ip} link set ${card.name} up`,
      ...addresses.map((address) => `${ip} address add ${address} dev ${card.name}`),
    ];
  });
  const routes = routesOf(shape, machine).flatMap(({ to, via }) =>
    families.map((family) => `${ip} route add ${to[family]} via ${via[family]}`),
  );
  return [
    `ip netns add ${machine}`,
    `ip netns exec ${machine} sysctl -qw ${sysctlsOf(machine).join(" ")}`,
    `${ip} link set lo up`,
    ...cards,
    ...routes,
  ].join("\n");
}

export function removeCards(shape: Shape, machine: Machine): string {
  return cardsOf(shape, machine)
    .map(({ port }) => `ip link delete ${port}`)
    .join("\n");
}

function sysctlsOf(machine: Machine): string[] {
  const forwards = Number(machine === "router" || isNode(machine));
  return [
    ...["all", "default"].flatMap((scope) => [
      `net.ipv6.conf.${scope}.accept_dad=0`,
      // Requests over BGP must keep going through the router.
      `net.ipv6.conf.${scope}.accept_redirects=0`,
      `net.ipv4.conf.${scope}.send_redirects=0`,
      `net.ipv4.conf.${scope}.rp_filter=0`,
    ]),
    `net.ipv4.ip_forward=${forwards}`,
    `net.ipv6.conf.all.forwarding=${forwards}`,
    ...hashSysctls,
  ];
}

/** The nodes and the control plane reach the Pods of their own rack directly, and those of another rack through the router. */
function routesOf(shape: Shape, machine: Machine): { to: ByFamily; via: ByFamily }[] {
  const rackOf = (name: string): number => cardsOf(shape, name)[0].subnet;
  const toPodsOf = (node: string) => ({ to: podCidrsOf(node, shape), via: addressesOf(node, shape) });
  if (machine === "router") return racksOf(shape).length > 1 ? nodesOf(shape).map(toPodsOf) : [];
  const byDefault = { to: { ipv4: "0.0.0.0/0", ipv6: "::/0" }, via: addressesIn(rackOf(machine), 1) };
  if (machine === "client") return [byDefault];
  const neighbours = nodesOf(shape).filter((node) => node !== machine && rackOf(node) === rackOf(machine));
  return [byDefault, ...neighbours.map(toPodsOf)];
}
