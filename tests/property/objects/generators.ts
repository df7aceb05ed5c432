/**
 * Services, EndpointSlices, Nodes and Pods that a Kubernetes API server accepts. `tests/cluster/api/generated_objects_test.ts`
 * checks that against the real one. There are few names, so that the objects refer to each other and replace each other.
 */
import fc from "fast-check";
import { annotationsOfKind, podAnnotations, speakerPodAnnotations } from "#core/config/mod.ts";
import { ownNamespace } from "../../simulation/objects.ts";
import {
  annotationsOf,
  anyAddress,
  anyText,
  type IpFamily,
  labels,
  podAddress,
  prefix,
  sourceRange,
  spelled,
  unicastAddress,
} from "./texts.ts";

export const serviceNames = ["constructor", ...Array.from({ length: 11 }, (_, at) => `odd-${at + 1}`)];

const { constantFrom: oneOf } = fc;
const maybe = <Value>(arbitrary: fc.Arbitrary<Value>) => fc.option(arbitrary, { nil: undefined, freq: 2 });
const mostly = <Value>(arbitrary: fc.Arbitrary<Value>) => fc.option(arbitrary, { nil: undefined, freq: 6 });
const rarely = <Value>(arbitrary: fc.Arbitrary<Value>) =>
  fc.oneof({ weight: 5, arbitrary: fc.constant(undefined) }, arbitrary);
const few = <Value>(arbitrary: fc.Arbitrary<Value>, minLength = 0) =>
  fc.array(arbitrary, { minLength, maxLength: 3 });
/** The fields are drawn if they are arbitraries, and are otherwise taken as they are. */
const object = (fields: object) =>
  fc.record(
    Object.fromEntries(
      Object.entries(fields).map(([name, value]) => [
        name,
        value instanceof fc.Arbitrary ? value : fc.constant(value),
      ]),
    ),
    { noNullPrototype: true },
  );
const merged = (...parts: fc.Arbitrary<object | undefined>[]) =>
  fc.tuple(...parts).map((all) => Object.assign({}, ...all));

const protocol = maybe(oneOf("TCP", "UDP", "SCTP"));
const portNames = ["http", "dns", "constructor"];
const nodeName = oneOf("node1", "node2", "node3", "odd-node", "constructor");
const familyLists = oneOf<IpFamily[]>(["IPv4"], ["IPv4"], ["IPv6"], ["IPv4", "IPv6"], ["IPv6", "IPv4"]);

const servicePorts = few(object({ protocol, targetPort: maybe(oneOf(8080, "http")) }), 1).chain((ports) =>
  fc
    .tuple(fc.boolean(), fc.shuffledSubarray([80, 1, 7_946, 65_535], { minLength: 3 }))
    .map(([isNamed, numbers]) =>
      ports.map((port, at) => ({
        ...port,
        port: numbers[at],
        name: isNamed || ports.length > 1 ? portNames[at] : undefined,
      })),
    ),
);

/** Each name has its own cluster IPs, because the API server gives an address to one Service only. */
function clusterIpFields(name: string): fc.Arbitrary<object> {
  const host = 20 + serviceNames.indexOf(name);
  const addresses = { IPv4: spelled(`10.96.0.${host}`), IPv6: spelled(`fd00:10:96::${host}`) };
  return familyLists.chain((families) =>
    merged(
      object({
        ipFamilies: families,
        ipFamilyPolicy:
          families.length === 2 ? oneOf("PreferDualStack", "RequireDualStack") : maybe(oneOf("SingleStack")),
      }),
      rarely(
        fc
          .tuple(...families.map((family) => addresses[family]))
          .map((all) => ({ clusterIP: all[0], clusterIPs: all })),
      ),
    ),
  );
}

const proxied = object({
  ports: servicePorts,
  sessionAffinity: rarely(oneOf("ClientIP")),
  internalTrafficPolicy: rarely(oneOf("Local")),
  trafficDistribution: rarely(oneOf("PreferClose")),
});

const ingress = fc.oneof(
  {
    weight: 5,
    arbitrary: object({
      ip: anyAddress,
      ipMode: maybe(oneOf("VIP", "Proxy")),
      hostname: rarely(oneOf("lb.example.com")),
    }),
  },
  object({ hostname: maybe(oneOf("lb.example.com")), ports: maybe(oneOf([{ port: 80, protocol: "TCP" }])) }),
);

function service(name: string): fc.Arbitrary<object> {
  const withSpec = (parts: fc.Arbitrary<object>[], ...annotations: fc.Arbitrary<object | undefined>[]) =>
    object({
      apiVersion: "v1",
      kind: "Service",
      metadata: object({
        name,
        namespace: "default",
        labels: maybe(labels),
        annotations: merged(annotationsOf(annotationsOfKind.get("Service")), ...annotations),
      }),
      spec: merged(
        object({
          selector: mostly(labels),
          externalIPs: rarely(few(unicastAddress)),
          publishNotReadyAddresses: rarely(fc.boolean()),
        }),
        ...parts,
      ),
    });
  const loadBalancer = object({
    type: "LoadBalancer",
    externalTrafficPolicy: maybe(oneOf("Cluster", "Local")),
    allocateLoadBalancerNodePorts: rarely(fc.boolean()),
    loadBalancerClass: rarely(oneOf("example.com/other")),
    loadBalancerIP: rarely(fc.oneof(anyAddress, anyText)),
    loadBalancerSourceRanges: rarely(few(sourceRange)),
  });
  const features = fc.subarray([
    ["metallb.io/egress", "true"],
    ["metallb.io/serve-from", "all-nodes"],
  ]);
  const allocated = mostly(object({ "metallb.io/ip-allocated-from-pool": "lan" }));
  const rangesAnnotation = object({
    "service.beta.kubernetes.io/load-balancer-source-ranges": few(sourceRange).map((all) => all.join()),
  });
  return fc.oneof(
    {
      weight: 9,
      arbitrary: merged(
        withSpec(
          [loadBalancer, proxied, clusterIpFields(name)],
          allocated,
          features.map(Object.fromEntries),
          rarely(rangesAnnotation),
        ),
        object({ status: mostly(object({ loadBalancer: object({ ingress: mostly(few(ingress)) }) })) }),
      ),
    },
    withSpec([object({ type: maybe(oneOf("ClusterIP", "NodePort")) }), proxied, clusterIpFields(name)]),
    withSpec([object({ clusterIP: "None", ports: maybe(servicePorts) })]),
    withSpec([object({ type: "ExternalName", externalName: "db.example.com.", ports: maybe(servicePorts) })]),
  );
}

const condition = maybe(fc.boolean());

function endpointSlice(addressType: IpFamily | "FQDN"): fc.Arbitrary<object> {
  const address =
    addressType === "FQDN" ? oneOf("db.example.com", "10.1.0.1.example") : podAddress(addressType);
  const endpoint = object({
    addresses: few(address, 1),
    nodeName: mostly(nodeName),
    conditions: maybe(object({ ready: condition, serving: condition, terminating: condition })),
    targetRef: mostly(
      object({ kind: mostly(oneOf("Pod")), namespace: mostly(oneOf("default")), name: maybe(anyText) }),
    ),
  });
  const ports = few(object({ protocol, port: mostly(oneOf(80, 8080, 65_535, 0, -1, 70_000)) })).chain((all) =>
    maybe(oneOf("http")).map((first) =>
      all.map((port, at) => ({ ...port, name: at === 0 ? first : portNames[at] })),
    ),
  );
  return object({
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: object({
      name: oneOf(1, 2, 3).map((number) => `odd-${addressType.toLowerCase()}-${number}`),
      namespace: "default",
      labels: object({
        "kubernetes.io/service-name": mostly(oneOf(...serviceNames, "kubernetes", "")),
        "endpointslice.kubernetes.io/managed-by": mostly(oneOf("endpointslice-controller.k8s.io")),
      }),
    }),
    addressType,
    endpoints: mostly(few(endpoint)),
    ports: mostly(ports),
  });
}

function conditions(...types: string[]): fc.Arbitrary<object[]> {
  const one = object({
    type: oneOf(...types),
    status: oneOf("True", "False", "Unknown", ""),
    message: rarely(anyText),
  });
  return fc.uniqueArray(one, { maxLength: 2, selector: ({ type }) => type });
}

/** node1 is left alone, so that the healthy Services always have a node. */
const node = object({
  apiVersion: "v1",
  kind: "Node",
  metadata: object({
    name: oneOf("node2", "node3", "odd-node", "constructor"),
    labels: maybe(labels),
    annotations: annotationsOf(annotationsOfKind.get("Node")),
  }),
  spec: maybe(
    merged(
      object({ unschedulable: rarely(fc.boolean()) }),
      maybe(
        familyLists
          .chain((all) => fc.tuple(...all.map((family) => prefix(family))))
          .map((all) => ({ podCIDR: all[0], podCIDRs: all })),
      ),
    ),
  ),
  status: mostly(
    object({
      addresses: fc.uniqueArray(
        object({
          type: oneOf("InternalIP", "InternalIP", "InternalIP", "ExternalIP", "Hostname"),
          address: fc.oneof(anyAddress, spelled("192.168.1.2", "192.168.1.3"), anyText),
        }),
        { maxLength: 3, selector: ({ address }) => address },
      ),
      conditions: maybe(conditions("Ready", "NetworkUnavailable")),
    }),
  ),
});

function pod(metadata: object, containerName: string, nodes: fc.Arbitrary<string>): fc.Arbitrary<object> {
  const container = object({
    name: containerName,
    image: "metallb",
    args: maybe(few(anyText)),
    env: maybe(oneOf([{ name: "METALLB_NODE_NAME" }])),
  });
  const state = oneOf(
    {},
    { running: {} },
    { waiting: {} },
    { terminated: { exitCode: 137, finishedAt: null } },
  );
  const containerStatus = object({ name: containerName, restartCount: fc.nat(9), state, lastState: state });
  return object({
    apiVersion: "v1",
    kind: "Pod",
    metadata: object({
      ...metadata,
      annotations: annotationsOf(Object.values({ ...podAnnotations, ...speakerPodAnnotations })),
    }),
    spec: object({ nodeName: mostly(nodes), containers: fc.tuple(container) }),
    status: mostly(
      merged(
        object({
          phase: maybe(oneOf("Pending", "Running", "Failed")),
          conditions: mostly(conditions("Ready", "PodScheduled")),
          containerStatuses: maybe(fc.tuple(containerStatus)),
        }),
        mostly(fc.oneof(anyAddress, spelled("192.168.1.3")).map((ip) => ({ podIP: ip, podIPs: [{ ip }] }))),
      ),
    ),
  });
}

function ownPod(component: string): fc.Arbitrary<object> {
  const metadata = {
    name: `odd-${component}`,
    namespace: ownNamespace,
    labels: { app: "metallb", component },
  };
  return pod(metadata, component, oneOf("node3", "odd-node", "constructor"));
}

/** Without the fields that are undefined, as JSON has them. */
const asJson = (arbitrary: fc.Arbitrary<object>) =>
  arbitrary.map((value) => JSON.parse(JSON.stringify(value)));

export const generators = {
  Service: asJson(fc.oneof(...serviceNames.map(service))),
  EndpointSlice: asJson(fc.oneof(...(["IPv4", "IPv4", "IPv6", "FQDN"] as const).map(endpointSlice))),
  Node: asJson(node),
  Pod: asJson(
    fc.oneof(
      ownPod("speaker"),
      ownPod("controller"),
      pod({ name: oneOf("odd-1", "odd-2"), namespace: "default", labels: mostly(labels) }, "web", nodeName),
    ),
  ),
};
