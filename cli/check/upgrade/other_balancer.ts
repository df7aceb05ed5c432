/** The move from a load balancer that is not MetalLB: the objects to apply, and each Service's address afterwards. */
import { takeover } from "#controller/mod.ts";
import { asksForEgress, foreignRequest, parseConfig, type Resource } from "#core/config/mod.ts";
import { type ServiceView, serviceKey } from "#core/ipam/mod.ts";
import { compareAddress, familyBits, formatAddress, parseAddresses } from "#core/net/mod.ts";
import { namespaceView } from "#k8s/mod.ts";
import type { UpgradeFacts } from "./facts.ts";
import { type Finding, finding } from "./finding.ts";

const name = "taken-over";

/** Empty if there is no sign of another load balancer. `running` are those that were found by their workloads. */
export function* checkOtherBalancer(facts: UpgradeFacts, running: readonly string[]): Generator<Finding> {
  const { namespace, configuration, nodes = [] } = facts;
  const services = (facts.services ?? []).filter(({ type }) => type === "LoadBalancer");
  const programs = new Set([...running, ...services.flatMap((view) => foreignRequest(view)?.program ?? [])]);
  if (programs.size === 0) return;
  // K3s' ServiceLB gives every Service the nodes' own addresses: the external ones, if there are any.
  const ofNodes = new Set(
    nodes.flatMap(({ internalIPs, externalIPs = [] }) => [...internalIPs, ...externalIPs]),
  );
  const wanted = (view: ServiceView): string[] =>
    (view.ingress.length > 0
      ? view.ingress
      : (foreignRequest(view)?.addresses.map(formatAddress) ?? [])
    ).filter((address) => !ofNodes.has(address));
  const fixed = services.filter((view) => !isLeased(view));
  const { config: existing } = parseConfig(configuration);
  const namespaces = (facts.namespaces ?? []).map(namespaceView);
  const inPools = takeover({ services: [], namespaces, config: existing }).allocations.allocator;
  const addresses = parseAddresses([...new Set(fixed.flatMap(wanted))])
    .filter((address) => !inPools.poolOf(address))
    .sort(compareAddress)
    .map((address) => `${formatAddress(address)}/${familyBits(address.family)}`);
  const objectOf = (kind: string, spec: object): Resource & { apiVersion: string } => ({
    apiVersion: "metallb.io/v1beta1",
    kind,
    metadata: { name, namespace },
    spec,
  });
  const pool = objectOf("IPAddressPool", { addresses });
  const advertisement = objectOf("L2Advertisement", { ipAddressPools: [name] });
  const { config } = parseConfig({
    ...configuration,
    pools: [...configuration.pools, ...(addresses.length > 0 ? [pool] : [])],
  });
  const { allocations } = takeover({ services: fixed, namespaces, config });
  yield finding("switch.found", { programs: [...programs].join(", ") });
  for (const view of services) {
    const service = serviceKey(view);
    const { addresses: next = [], pending = "" } = allocations.decision(service) ?? {};
    const values = { service, has: view.ingress.join(", ") || "-", wants: next.join(", "), why: pending };
    if (view.loadBalancerClass) yield finding("switch.class", { service, class: view.loadBalancerClass });
    if (isLeased(view)) yield finding("switch.leased", { service, has: values.has });
    if (view.loadBalancerClass || isLeased(view)) continue;
    if (next.length === 0) yield finding("switch.waits", values);
    else if (view.ingress.every((address) => next.includes(address))) yield finding("switch.keeps", values);
    else yield finding("switch.moves", values);
  }
  for (const view of services.filter(asksForEgress))
    yield finding("switch.egress", { service: serviceKey(view) });
  if (addresses.length > 0)
    yield finding("switch.objects", { manifest: [pool, advertisement].map(yamlOf).join("---\n") });
}

/** kube-vip asks a DHCP server for a Service that requests the unspecified address. */
function isLeased(view: ServiceView): boolean {
  const requested = foreignRequest(view)?.addresses.map(formatAddress) ?? [view.loadBalancerIP];
  return requested.some((address) => address === "0.0.0.0" || address === "::");
}

function yamlOf(object: Resource): string {
  return `${Bun.YAML.stringify(object, null, 2).replace(/ +$/gm, "").trimEnd()}\n`;
}
