/** The Services of the chaos test: three at layer 2, each announced by another node, and one over BGP. */
import { electionOrder } from "../../e2e/support/election_order.ts";
import { serviceObject, type WatchedService } from "../../lasting/workload.ts";
import type { ByFamily } from "../../network/shapes.ts";
import { flowContainer, flowPorts, flowVolumes } from "../harness/flows.ts";
import { webImage } from "../harness/images.ts";
import { drainable, metallb } from "../harness/objects.ts";
import { addressesOf, type Families, inFamilies, type NodeName, nodes } from "../harness/plan.ts";

export interface Workload {
  readonly services: readonly WatchedService[];
  readonly objects: readonly object[];
}

const lanRange: ByFamily = { ipv4: "192.168.1.200-192.168.1.239", ipv6: "fd00:1::200-fd00:1::239" };
/** What the fault "pool-change" adds to the pool `lan`. */
export const extraRange: ByFamily = { ipv4: "192.168.1.240/30", ipv6: "fd00:1::240/126" };
const routed: ByFamily = { ipv4: "203.0.113.10", ipv6: "2001:db8:113::10" };

function announcedBy(node: NodeName, family: keyof ByFamily): string {
  const prefix = family === "ipv4" ? "192.168.1." : "fd00:1::";
  const all = Array.from({ length: 40 }, (_, at) => `${prefix}${200 + at}`);
  return all.find((address) => electionOrder(address, nodes)[0] === node);
}

/** `hasBfd` also turns on graceful restart. MetalLB's native mode has neither. */
export function workloadOf(families: Families, hasBfd: boolean): Workload {
  const [first] = families;
  const services: WatchedService[] = [
    { name: "cluster", address: announcedBy("node1", first), protocol: "layer2", policy: "Cluster" },
    { name: "local", address: announcedBy("node2", first), protocol: "layer2", policy: "Local" },
    { name: "ipv6", address: announcedBy("node3", "ipv6"), protocol: "layer2", policy: "Cluster" },
    { name: "routed", address: routed[first], protocol: "bgp", policy: "Cluster" },
  ];
  const session = { myASN: 64500, peerASN: 64501, peerAddress: addressesOf("router")[first], holdTime: "9s" };
  const objects = [
    metallb("IPAddressPool", "lan", { addresses: inFamilies(lanRange, families) }),
    metallb("IPAddressPool", "routed", {
      addresses: [`${routed[first]}-${routed[first]}`],
      autoAssign: false,
    }),
    metallb("L2Advertisement", "lan", { ipAddressPools: ["lan"] }),
    metallb("BGPAdvertisement", "routed", { ipAddressPools: ["routed"] }),
    ...(hasBfd ? [metallb("BFDProfile", "usual", {})] : []),
    metallb("BGPPeer", "router", {
      ...session,
      ...(hasBfd && { bfdProfile: "usual", enableGracefulRestart: true }),
    }),
    ...nodes.map(deploymentOn),
    ...services.map(serviceWithFlows),
  ];
  return { services, objects };
}

/** One Pod with nginx for the requests, and the server of the flows beside it. */
function deploymentOn(node: NodeName): object {
  const deployment = drainable(node, "web", {}, { volumes: flowVolumes });
  const { containers } = deployment.spec.template.spec;
  containers.push({ name: "flows", image: webImage, lifecycle: containers[0].lifecycle, ...flowContainer });
  return deployment;
}

function serviceWithFlows(service: WatchedService): object {
  const object = serviceObject(service);
  object.spec.ports.push(...flowPorts);
  return object;
}
