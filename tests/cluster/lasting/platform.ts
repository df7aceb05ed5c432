/** The Pods that run beside the workload where nodes are servers: Traefik and CoreDNS on every node, and the Pod that calls cluster IPs. */
import { servingSeconds } from "#tools/promises.ts";
import { backend, callerOf, dns, ingressApp } from "../../lasting/workload.ts";
import { nodesOf, type Shape } from "../../network/shapes.ts";
import type { Cluster } from "../harness/cluster.ts";
import { dnsContainer, dnsPod, prepareDns } from "../harness/dns.ts";
import { pauseImage } from "../harness/images.ts";
import { ingressImage, ingressObjects, loadIngressImage } from "../harness/ingress.ts";
import { drainable, listOf } from "../harness/objects.ts";

export const callerApp = "caller";

/** These images have no shell that could tell whether the node is full, so an evicted Pod always serves for the longer time. */
const lifecycle = { preStop: { sleep: { seconds: servingSeconds.full } } };
/** This is what kubeadm and K3s request for CoreDNS. A Pod without a request gets almost no CPU time while its node is busy. */
const resources = { requests: { cpu: "100m" } };
const ingressContainer = {
  image: ingressImage,
  resources,
  lifecycle,
  // Traefik answers with 404 until it has read the Ingress.
  startupProbe: { httpGet: { port: 80 }, periodSeconds: 1, failureThreshold: 100 },
};

export async function preparePlatform(cluster: Cluster): Promise<void> {
  await loadIngressImage(cluster);
  await cluster.apply(listOf(ingressObjects(backend.name)));
  await prepareDns(cluster, "default");
}

export function platformPods(shape: Shape): object[] {
  return [
    ...nodesOf(shape).flatMap((node) => [
      drainable(node, ingressApp, ingressContainer, { serviceAccountName: "traefik" }),
      drainable(node, dns.app, { ...dnsContainer, resources, lifecycle }, dnsPod),
    ]),
    drainable(callerOf(shape), callerApp, { image: pauseImage, startupProbe: undefined }),
  ];
}
