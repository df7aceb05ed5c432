/** The machines and their addresses. LAN and router are those of the sandbox, so that `docs/examples` apply. */
import { type ByFamily, cardsOf, nodesOf, type Shape, shapes } from "../../network/shapes.ts";

export type NodeName = `node${number}`;
export type Machine = NodeName | "router" | "control" | "client";

/** The nodes of the flat network, on which most tests run. Code for any shape uses `Cluster.nodes`. */
export const nodes = nodesOf(shapes.flat) as readonly NodeName[];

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

export function isNode(name: string): name is NodeName {
  return /^node\d+$/.test(name);
}

/** The addresses of the machine's first card. */
export function addressesOf(machine: Machine, shape: Shape = shapes.flat): ByFamily {
  const [{ ipv4, ipv6 }] = cardsOf(shape, machine);
  return { ipv4, ipv6 };
}

export function macOf(machine: Machine): string {
  return cardsOf(shapes.flat, machine)[0].mac;
}

export function podCidrsOf(node: NodeName, shape: Shape = shapes.flat): ByFamily {
  const { host } = shape.machines[node];
  return { ipv4: `10.244.${host}.0/24`, ipv6: `fd00:10:244:${host}::/64` };
}

/** The address of docs/examples/api_server/service.yaml, which the API server's certificate has. */
export const apiAddress = "192.168.1.249";

/** Where a test can start a registry. The nodes accept the API server's certificate there. */
export const registryHost = `${addressesOf("control").ipv4}:5000`;
