/** The networks that tests run on, as data. The real cluster and the simulator both build them. */

export interface ByFamily {
  readonly ipv4: string;
  readonly ipv6: string;
}

/** A switch carries one subnet. Subnet 2 is 192.168.2.0/24 and fd00:2::/64. */
export interface Switch {
  readonly subnet: number;
  /** The switch of the same subnet to which this one is connected, as the bridge of a hypervisor is. */
  readonly uplink?: string;
}

export interface Machine {
  /** The admin works on the machine `control`. It also runs the control plane, unless nodes do. */
  readonly role: "router" | "control" | "client" | "node";
  /** The last part of each of its addresses. */
  readonly host: number;
  /** The switches of eth0, eth1 and so on. The default route, the Pod network and BGP use eth0. */
  readonly cards: readonly string[];
  readonly hasSpeaker?: boolean;
  /** The node also runs etcd, an API server and kube-controller-manager, which fail with it. */
  readonly isServer?: boolean;
}

export interface Shape {
  readonly switches: Readonly<Record<string, Switch>>;
  readonly machines: Readonly<Record<string, Machine>>;
  /** The subnet of the layer 2 pool. */
  readonly poolSubnet: number;
}

/** How a network's router treats the nodes' BGP sessions. */
export interface RouterTraits {
  readonly honoursGracefulShutdown: boolean;
  readonly hasGracefulRestart: boolean;
  readonly hasBfd: boolean;
  /** The hold time that the nodes' BGPPeers ask for. */
  readonly holdSeconds?: number;
}

interface Outline {
  /** The switches besides `lan`, which carries subnet 1 and has the machine `control`. */
  readonly switches?: Shape["switches"];
  /** The cards of node1, node2 and so on. */
  readonly nodes: readonly (readonly string[])[];
  /** How many of the first nodes run a speaker. */
  readonly speakers?: number;
  /** How many of the first nodes run the control plane. */
  readonly servers?: number;
  readonly client?: string;
  readonly poolSubnet?: number;
}

/** Adds the router, which has the first address of every subnet, the machine `control` and the client. */
function shapeOf({
  nodes,
  speakers = nodes.length,
  servers = 0,
  client = "lan",
  poolSubnet = 1,
  ...outline
}: Outline): Shape {
  const switches: Shape["switches"] = { lan: { subnet: 1 }, ...outline.switches };
  const machines: Record<string, Machine> = {
    router: {
      role: "router",
      host: 1,
      cards: Object.keys(switches).filter((name) => !switches[name].uplink),
    },
    control: { role: "control", host: 10, cards: ["lan"] },
    client: { role: "client", host: 100, cards: [client] },
  };
  for (const [at, cards] of nodes.entries())
    machines[`node${at + 1}`] = {
      role: "node",
      host: 11 + at,
      cards,
      hasSpeaker: at < speakers,
      isServer: at < servers,
    };
  return { switches, machines, poolSubnet };
}

function times(count: number, ...cards: string[]): string[][] {
  return Array.from({ length: count }, () => cards);
}

const office = { subnet: 9 };

export const shapes = {
  "one-node": shapeOf({ nodes: times(1, "lan") }),
  "two-nodes": shapeOf({ nodes: times(2, "lan") }),
  flat: shapeOf({ nodes: times(3, "lan") }),
  "second-card": shapeOf({
    switches: { dmz: { subnet: 2 }, office },
    nodes: times(3, "lan", "dmz"),
    client: "office",
    poolSubnet: 2,
  }),
  "two-racks": shapeOf({
    switches: { rack: { subnet: 3 }, office },
    nodes: [...times(2, "lan"), ...times(2, "rack")],
    client: "office",
  }),
  "edge-nodes": shapeOf({ switches: { office }, nodes: times(5, "lan"), speakers: 2, client: "office" }),
  hypervisor: shapeOf({
    switches: { guests: { subnet: 1, uplink: "lan" } },
    nodes: [...times(3, "guests"), ...times(5, "lan")],
  }),
  "one-server": shapeOf({ nodes: times(3, "lan"), servers: 1 }),
  "three-servers": shapeOf({ nodes: times(3, "lan"), servers: 3 }),
} satisfies Record<string, Shape>;

export type ShapeName = keyof typeof shapes;

/** A network card with everything that follows from its place in the shape. */
export interface Card extends ByFamily {
  readonly machine: string;
  readonly name: string;
  /** The name of the switch's port, such as `node1` for eth0 and `node1-1` for eth1. */
  readonly port: string;
  readonly switch: string;
  readonly subnet: number;
  readonly mac: string;
}

export function addressesIn(subnet: number, host: number): ByFamily {
  return { ipv4: `192.168.${subnet}.${host}`, ipv6: `fd00:${subnet}::${host}` };
}

export function cardsOf({ machines, switches }: Shape, machine: string): Card[] {
  const { host, cards } = machines[machine];
  const hex = (value: number): string => value.toString(16).padStart(2, "0");
  return cards.map((name, at) => {
    const { subnet } = switches[name];
    return {
      machine,
      name: `eth${at}`,
      port: at === 0 ? machine : `${machine}-${at}`,
      switch: name,
      subnet,
      mac: `02:00:00:00:${hex(subnet)}:${hex(host)}`,
      ...addressesIn(subnet, host),
    };
  });
}

export function cardsIn(shape: Shape, subnet: number): Card[] {
  return Object.keys(shape.machines)
    .flatMap((machine) => cardsOf(shape, machine))
    .filter((card) => card.subnet === subnet);
}

export function nodesOf({ machines }: Shape): string[] {
  return Object.keys(machines).filter((name) => machines[name].role === "node");
}

export function speakersOf(shape: Shape): string[] {
  return nodesOf(shape).filter((node) => shape.machines[node].hasSpeaker);
}

/** The machines that run etcd, an API server and kube-controller-manager: some nodes, or else the machine `control`. */
export function serversOf(shape: Shape): string[] {
  const nodes = nodesOf(shape).filter((node) => shape.machines[node].isServer);
  return nodes.length > 0 ? nodes : ["control"];
}

export function hasServersOnNodes(shape: Shape): boolean {
  return !serversOf(shape).includes("control");
}

/** The subnets of the nodes' first cards. Each is a rack, with a BGPPeer of its own. */
export function racksOf(shape: Shape): number[] {
  return [...new Set(nodesOf(shape).map((node) => cardsOf(shape, node)[0].subnet))];
}
