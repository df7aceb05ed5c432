import { describe, expect, test } from "bun:test";
import { podsByNode } from "#core/cluster/mod.ts";
import { labelValue } from "../names.ts";
import type { KubeObject } from "../types.ts";
import { endpointSliceView } from "./kubernetes.ts";
import {
  announcedServiceView,
  announcedSliceView,
  configObject,
  namespaceView,
  nodeView,
  podView,
  secretFacts,
  serviceL2StatusView,
  serviceView,
  withOwnPods,
} from "./mod.ts";

const metadata = {
  name: "web",
  namespace: "shop",
  uid: "u1",
  resourceVersion: "7",
  creationTimestamp: "2026-01-01T00:00:00Z",
};

describe("serviceView()", () => {
  test("keeps used fields and drops the rest", () => {
    const object: KubeObject = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { ...metadata, annotations: { "metallb.io/address-pool": "first-pool" } },
      spec: {
        type: "LoadBalancer",
        clusterIP: "10.0.0.1",
        clusterIPs: ["10.0.0.1", "fd00::1"],
        ipFamilies: ["IPv4", "IPv6"],
        ipFamilyPolicy: "RequireDualStack",
        externalTrafficPolicy: "Local",
        loadBalancerClass: "metallb.io/metallb",
        selector: { app: "web" },
        sessionAffinity: "None",
        futureField: { a: 1 },
        ports: [
          { name: "http", protocol: "TCP", port: 80, targetPort: "http", nodePort: 30080 },
          { port: 53 },
        ],
      },
      status: { loadBalancer: { ingress: [{ ip: "192.0.2.1", ipMode: "VIP" }, { hostname: "a.example" }] } },
    };
    expect(serviceView(object)).toEqual({
      namespace: "shop",
      name: "web",
      uid: "u1",
      resourceVersion: "7",
      creationTimestampMs: Date.UTC(2026, 0, 1),
      labels: {},
      annotations: { "metallb.io/address-pool": "first-pool" },
      type: "LoadBalancer",
      loadBalancerClass: "metallb.io/metallb",
      clusterIPs: ["10.0.0.1", "fd00::1"],
      ipFamilies: ["IPv4", "IPv6"],
      ipFamilyPolicy: "RequireDualStack",
      externalTrafficPolicy: "Local",
      selector: { app: "web" },
      ports: [
        { name: "http", protocol: "TCP", port: 80, nodePort: 30080, targetName: "http" },
        { name: "", protocol: "TCP", port: 53 },
      ],
      ingress: ["192.0.2.1"],
      hasIrregularIngress: true,
    });
  });

  test("an ExternalName Service without cluster address, ports or status is valid", () => {
    const view = serviceView({ metadata, spec: { type: "ExternalName", externalName: "a.example" } });
    expect(view).toMatchObject({ type: "ExternalName", clusterIPs: [], ports: [], ingress: [] });
  });

  test.each([
    ["no spec", {}, "spec"],
    ["a port in words", { spec: { ports: [{ port: "80" }] } }, "spec.ports.0.port"],
    ["a policy of the future", { spec: { externalTrafficPolicy: "Nearest" } }, "spec.externalTrafficPolicy"],
    ["labels of numbers", { spec: { selector: { app: 7 } } }, "spec.selector.app"],
  ])("refuses %s with the path of the field", (_name, parts, path) => {
    const object = { kind: "Service", metadata, ...parts } as KubeObject;
    expect(() => serviceView(object)).toThrow(`Cannot read Service "shop/web": ${path}: `);
  });
});

test("endpointSliceView(): ready defaults to true, and serving counts while terminating", () => {
  const slice = endpointSliceView({
    metadata: { ...metadata, name: "web-x", labels: { "kubernetes.io/service-name": "web" } },
    endpoints: [
      { addresses: ["10.1.0.1"], nodeName: "node1" },
      { addresses: ["10.1.0.2"], nodeName: "node2", conditions: { ready: false, serving: true } },
      { addresses: ["10.1.0.3"], conditions: { ready: false, serving: false, terminating: true } },
      { addresses: ["10.1.0.4"], conditions: { ready: null } },
    ],
  } as KubeObject);
  expect(slice.service).toBe("shop/web");
  expect(slice.endpoints.map((endpoint) => endpoint.canServe)).toEqual([true, true, false, true]);
  expect(slice.endpoints.map((endpoint) => endpoint.isTerminating)).toEqual([
    undefined,
    true,
    undefined,
    undefined,
  ]);
  expect(endpointSliceView({ metadata, endpoints: null })).toEqual({
    namespace: "shop",
    name: "web",
    endpoints: [],
  });
});

test("nodeView() reads labels, internal addresses and NetworkUnavailable", () => {
  const status = {
    addresses: [
      { type: "InternalIP", address: "192.168.1.11" },
      { type: "Hostname", address: "node1" },
    ],
    conditions: [
      { type: "Ready", status: "True" },
      { type: "NetworkUnavailable", status: "True" },
    ],
  };
  expect(nodeView({ metadata: { name: "node1", labels: { zone: "a" } }, status })).toEqual({
    name: "node1",
    labels: { zone: "a" },
    networkUnavailable: true,
    internalIPs: ["192.168.1.11"],
  });
  expect(nodeView({ metadata: { name: "node2" } }).networkUnavailable).toBe(false);
  const annotations = { "metallb.io/drain": "true", "flannel.alpha.coreos.com/public-ip": "192.168.1.11" };
  expect(nodeView({ metadata: { name: "node5", annotations } }).annotations).toEqual({
    "metallb.io/drain": "true",
  });
  const withPods = nodeView({
    metadata: { name: "node3" },
    spec: { podCIDR: "10.244.0.0/24", podCIDRs: ["10.244.0.0/24", "2001:db8:f::/64"] },
  });
  expect(withPods.podCIDRs).toEqual(["10.244.0.0/24", "2001:db8:f::/64"]);
  expect(nodeView({ metadata: { name: "node4" }, spec: { podCIDR: "10.244.1.0/24" } }).podCIDRs).toEqual([
    "10.244.1.0/24",
  ]);
});

test("podView() reads the node and the readiness", () => {
  const pod = { metadata, spec: { nodeName: "node1" }, status: { podIP: "192.168.1.11", conditions: null } };
  expect(podView(pod)).toEqual({
    namespace: "shop",
    name: "web",
    uid: "u1",
    nodeName: "node1",
    podIP: "192.168.1.11",
    ready: false,
  });
});

test.each([
  [["--port=7472", "--ignore-exclude-lb"], true],
  [["-ignore-exclude-lb=T"], true],
  [["-c", "exec /speaker --ignore-exclude-lb=true --port=7472"], true],
  [["--ignore-exclude-lb=false"], undefined],
  [null, undefined],
])("podView() finds --ignore-exclude-lb in %j: %p", (args, expected) => {
  expect(podView({ metadata, spec: { containers: [{ args }] } }).ignoresExcludeLabel).toBe(expected);
});

test("configObject() keeps spec and status, sets defaults and returns the issues", () => {
  const pool = {
    apiVersion: "metallb.io/v1beta1",
    kind: "IPAddressPool",
    metadata: { ...metadata, generation: 3 },
    spec: { addresses: ["10.0.0.0/24"], autoAssign: "yes", ofLaterRelease: 1 },
    status: { assignedIPv4: 2 },
  };
  expect(configObject(pool)).toMatchObject({
    kind: "IPAddressPool",
    metadata: { name: "web", uid: "u1", generation: 3 },
    spec: { addresses: ["10.0.0.0/24"], autoAssign: "yes", avoidBuggyIPs: false },
    issues: [{ path: "spec.autoAssign" }],
    status: pool.status,
  });
});

describe("secretFacts()", () => {
  const data = { username: "bWU=", password: "aGlkZGVu" };

  test("keeps the password of a basic-auth Secret, and only the type of all others", () => {
    expect(secretFacts({ metadata, type: "kubernetes.io/basic-auth", data })).toEqual({
      name: "web",
      type: "kubernetes.io/basic-auth",
      password: "hidden",
    });
    expect(secretFacts({ metadata, type: "Opaque", data })).toEqual({ name: "web", type: "Opaque" });
    expect(secretFacts({ metadata })).toEqual({ name: "web", type: "Opaque" });
  });
});

describe("serviceL2StatusView()", () => {
  const labels = {
    "metallb.io/node": "node1",
    "metallb.io/service-name": "web",
    "metallb.io/service-namespace": "shop",
  };
  const object = (status: object | undefined, more: object = {}): KubeObject => ({
    kind: "ServiceL2Status",
    metadata: { ...metadata, name: "l2-x7bqd", labels, ...more },
    ...(status && { status }),
  });
  const filled = { node: "node1", serviceName: "web", serviceNamespace: "shop" };

  test("reads what MetalLB wrote, interfaces in order", () => {
    const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "speaker-abc", uid: "pod1" }];
    const written = { ...filled, interfaces: [{ name: "eth1" }, { name: "eth0" }] };
    expect(serviceL2StatusView(object(written, { ownerReferences }))).toMatchObject({
      metadata: {
        ...{ name: "l2-x7bqd", labels, creationTimestamp: metadata.creationTimestamp },
        ownerReferences: [{ kind: "Pod", uid: "pod1" }],
      },
      status: written,
      name: "l2-x7bqd",
      service: "shop/web",
      owner: "node1",
      node: "node1",
      isStuck: false,
      interfaces: ["eth0", "eth1"],
      createdAt: Date.UTC(2026, 0, 1),
    });
  });

  test("before its status is set, its labels identify it", () => {
    expect(serviceL2StatusView(object(undefined))).toMatchObject({ node: "node1", status: undefined });
  });

  test.each([{ node: "node2" }, { serviceName: "other" }, { serviceNamespace: "other" }])(
    "one whose status is of %o is stuck",
    (other) => {
      expect(serviceL2StatusView(object({ ...filled, ...other })).isStuck).toBe(true);
    },
  );

  test("an object whose node name is too long for a label is not stuck", () => {
    const node = `${"a".repeat(70)}.example`;
    const label = labelValue(node);
    expect(label.length).toBeLessThanOrEqual(63);
    const view = serviceL2StatusView(
      object({ ...filled, node }, { labels: { ...labels, "metallb.io/node": label } }),
    );
    expect(view).toMatchObject({ node, owner: label, isStuck: false });
  });

  test("without a label it is refused with the label's name", () => {
    expect(() => serviceL2StatusView(object(filled, { labels: {} }))).toThrow(
      'ServiceL2Status "l2-x7bqd" must carry the labels metallb.io/node, metallb.io/service-name, metallb.io/service-namespace',
    );
  });
});

describe("what a speaker keeps", () => {
  const service = (type: string): KubeObject => ({
    kind: "Service",
    metadata: {
      ...metadata,
      labels: { app: "web" },
      annotations: {
        "metallb.io/allow-shared-ip": "k",
        "kubectl.kubernetes.io/last-applied-configuration": "…",
      },
    },
    spec: {
      type,
      clusterIP: "10.0.0.1",
      selector: { app: "web" },
      ports: [{ port: 80 }],
      externalTrafficPolicy: "Local",
      healthCheckNodePort: 30_080,
    },
    status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } },
  });

  test("a Service of type LoadBalancer keeps the fields that announcing needs", () => {
    expect(announcedServiceView(service("LoadBalancer"))).toMatchObject({
      namespace: "shop",
      name: "web",
      uid: "u1",
      type: "LoadBalancer",
      labels: { app: "web" },
      annotations: { "metallb.io/allow-shared-ip": "k" },
      externalTrafficPolicy: "Local",
      healthCheckNodePort: 30_080,
      ingress: ["192.0.2.1"],
      ports: [{ name: "", protocol: "TCP", port: 80 }],
      selector: {},
    });
    expect(Object.keys(announcedServiceView(service("LoadBalancer")).annotations)).toHaveLength(1);
  });

  test("any other Service keeps only its identity", () => {
    expect(announcedServiceView(service("ClusterIP"))).toMatchObject({
      name: "web",
      labels: {},
      ingress: [],
    });
  });

  test("keeps the addresses and TCP ports of the ready Pods on the speaker's own node", () => {
    const pod = (nodeName: string, address: string, ready = true) => ({
      ...{ addresses: [address], nodeName },
      ...{ conditions: { ready }, targetRef: { kind: "Pod" } },
    });
    const slice = {
      metadata: { ...metadata, name: "web-x" },
      endpoints: [pod("node1", "10.1.0.1"), pod("node1", "10.1.0.2", false), pod("node2", "10.2.0.1")],
      ports: [
        { name: "http", port: 8080 },
        { name: "dns", port: 53, protocol: "UDP" },
      ],
    };
    const { endpoints } = withOwnPods(announcedSliceView(slice), slice, "node1");
    expect(endpoints.map(({ ownPods }) => ownPods)).toEqual([
      { addresses: ["10.1.0.1"], ports: [{ name: "http", port: 8080 }] },
      undefined,
    ]);
  });

  test("keeps one endpoint for each node", () => {
    const endpoint = (nodeName: string | undefined, ready: boolean, addresses = ["10.1.0.1"]) => ({
      addresses,
      ...(nodeName && { nodeName }),
      conditions: { ready },
    });
    const view = announcedSliceView({
      metadata: { ...metadata, name: "web-x", labels: { "kubernetes.io/service-name": "web" } },
      endpoints: [
        endpoint("node1", true),
        endpoint("node1", true, ["10.1.0.2"]),
        endpoint("node2", false),
        endpoint("node3", true, []),
        endpoint(undefined, true),
      ],
    });
    expect(view.service).toBe("shop/web");
    expect(view.endpoints.map(({ nodeName, canServe }) => [nodeName, canServe])).toEqual([
      ["node1", true],
      ["node2", false],
      ["node3", false],
      [undefined, true],
    ]);
    expect(view.endpoints.every(({ addresses }) => addresses.length > 0)).toBe(true);
    expect([...podsByNode(view.endpoints)]).toEqual([["node1", 2]]);
    const ipv6 = announcedSliceView({ metadata, endpoints: [endpoint("node1", true, ["fd00::1"])] });
    expect([...podsByNode([...view.endpoints, ...ipv6.endpoints])]).toEqual([["node1", 2]]);
  });

  test("a node's endpoints count as terminating if all of them are", () => {
    const endpoint = (nodeName: string, ready: boolean) => ({
      addresses: ["10.1.0.1"],
      nodeName,
      conditions: { ready, serving: true },
    });
    const view = announcedSliceView({
      metadata: { ...metadata, name: "web-x", labels: { "kubernetes.io/service-name": "web" } },
      endpoints: [
        endpoint("node1", false),
        endpoint("node1", true),
        endpoint("node2", true),
        endpoint("node2", false),
        endpoint("node3", false),
      ],
    });
    expect(view.endpoints.map(({ nodeName, isTerminating }) => [nodeName, isTerminating])).toEqual([
      ["node1", undefined],
      ["node2", undefined],
      ["node3", true],
    ]);
  });

  test("a node's entry is deleted only if all of its Pods are being deleted and serve no more", () => {
    const endpoint = (nodeName: string, terminating: boolean, serving = false) => ({
      addresses: ["10.1.0.1"],
      nodeName,
      conditions: { ready: false, serving, terminating },
    });
    const view = announcedSliceView({
      metadata,
      endpoints: [
        endpoint("node1", true),
        endpoint("node2", true),
        endpoint("node2", false),
        endpoint("node3", false),
        endpoint("node3", true),
        endpoint("node4", true, true),
      ],
    });
    expect(view.endpoints.filter(({ isDeleted }) => isDeleted).map(({ nodeName }) => nodeName)).toEqual([
      "node1",
    ]);
  });
});

test("labels named prototype and constructor are kept, so selectors find them", () => {
  const labels = { prototype: "true", constructor: "acme" };
  for (const view of [serviceView, nodeView, namespaceView])
    expect(Object.entries(view({ metadata: { ...metadata, labels }, spec: {} }).labels)).toEqual(
      Object.entries(labels),
    );
});
