import { type KubeClient, type KubeObject, resources } from "#k8s/mod.ts";
import { eventually } from "../../support/eventually.ts";

const namespace = "default";

/** A LoadBalancer Service with a ready endpoint on each of the nodes. It needs no Pods. */
export async function createService(
  client: KubeClient,
  name: string,
  nodes: readonly string[],
  externalTrafficPolicy: "Cluster" | "Local" = "Cluster",
): Promise<void> {
  const ports = [{ name: "http", port: 80, protocol: "TCP" }];
  await client.create(resources.endpointSlices, {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: { name, namespace, labels: { "kubernetes.io/service-name": name } },
    addressType: "IPv4",
    endpoints: endpointsOn(nodes),
    ports,
  });
  await client.create(resources.services, {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace },
    spec: { type: "LoadBalancer", externalTrafficPolicy, ports },
  });
}

export async function moveEndpoints(
  client: KubeClient,
  name: string,
  nodes: readonly string[],
): Promise<void> {
  await client.patch(resources.endpointSlices, { name, namespace }, "merge", {
    endpoints: endpointsOn(nodes),
  });
}

export async function deleteService(client: KubeClient, name: string): Promise<void> {
  await client.remove(resources.services, name, namespace);
  await client.remove(resources.endpointSlices, name, namespace);
}

/** Waits until the Service has an address. */
export function addressOf(client: KubeClient, name: string): Promise<string> {
  const read = async (): Promise<string | undefined> =>
    ingressOf(await client.get(resources.services, name, namespace));
  return eventually(`Service ${name} has an address`, read, 45_000, 100);
}

function ingressOf({ status }: KubeObject): string | undefined {
  return (status as { loadBalancer?: { ingress?: { ip: string }[] } } | undefined)?.loadBalancer?.ingress?.[0]
    ?.ip;
}

function endpointsOn(nodes: readonly string[]): object[] {
  return nodes.map((nodeName) => ({
    addresses: [`10.244.${Number(nodeName.replace(/\D/g, "")) - 1}.200`],
    nodeName,
    conditions: { ready: true },
  }));
}
