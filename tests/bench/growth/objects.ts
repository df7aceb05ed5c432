/** The objects and conntrack entries of the benchmark `growth`. */
import type { KubeObject } from "#k8s/mod.ts";

export interface Size {
  /** These three are the size of each media Service. */
  readonly ports: number;
  readonly endpoints: number;
  readonly sourceRanges: number;
  readonly mediaServices: number;
  /** The number of other Services, which have one port and two Pods each. */
  readonly services: number;
  readonly nodes: number;
  /** The number of conntrack entries on the measured node. */
  readonly flows: number;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** The default of Kubernetes. */
const endpointsPerSlice = 100;

const range = <Item>(length: number, make: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => make(at));
const octets = (at: number): string => `${at >> 8}.${at & 255}`;
const mediaAddress = (index: number): string => `10.99.191.${index + 1}`;
const podAddress = (index: number, pod: number): string => `10.${100 + index}.${octets(pod)}`;
const portsOf = (size: Size) =>
  range(size.ports, (at) => ({ name: `rtp-${at}`, protocol: "UDP", port: 10_000 + at }));

export function nodeNames(size: Size): string[] {
  return range(size.nodes, (at) => `node${at + 1}`);
}

export function mediaObjects(size: Size): KubeObject[] {
  return range(size.mediaServices, (index) => [
    mediaService(size, index),
    ...mediaSlices(size, index),
  ]).flat();
}

/** One more port in the first media Service, and so in each of its EndpointSlices. */
export function changedObjects(size: Size): KubeObject[] {
  return mediaObjects({ ...size, mediaServices: 1, ports: size.ports + 1 });
}

/** Returns a script for `conntrack --load-file` with UDP flows to all Pods of the first media Service. */
export function flowsScript(size: Size): string {
  return range(size.flows, (at) => {
    const client = `11.0.${octets(at)}`;
    const reply = `-r ${podAddress(0, at % size.endpoints)} -q ${client} --reply-port-src 10000 --reply-port-dst 5000`;
    return `-I -p udp -t 900 -s ${client} -d ${mediaAddress(0)} --sport 5000 --dport 10000 ${reply}\n`;
  }).join("");
}

function mediaService(size: Size, index: number): KubeObject {
  const name = `media-${index}`;
  const annotations = { "metallb.io/loadBalancerIPs": mediaAddress(index), ...size.annotations };
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace: "default", annotations },
    spec: {
      type: "LoadBalancer",
      allocateLoadBalancerNodePorts: false,
      selector: { app: name },
      ports: portsOf(size),
      loadBalancerSourceRanges: range(size.sourceRanges, (at) => `11.${octets(at)}.0/25`),
    },
  };
}

function mediaSlices(size: Size, index: number): KubeObject[] {
  const service = `media-${index}`;
  const labels = {
    "kubernetes.io/service-name": service,
    "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
  };
  const endpoints = range(size.endpoints, (pod) => ({
    addresses: [podAddress(index, pod)],
    nodeName: `node${(pod % size.nodes) + 1}`,
    conditions: { ready: true, serving: true, terminating: false },
    targetRef: { kind: "Pod", namespace: "default", name: `${service}-${pod}` },
  }));
  return range(Math.ceil(size.endpoints / endpointsPerSlice), (at) => ({
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: { name: `${service}-${at}`, namespace: "default", labels },
    addressType: "IPv4",
    endpoints: endpoints.slice(at * endpointsPerSlice, (at + 1) * endpointsPerSlice),
    ports: portsOf(size),
  }));
}
