import { describe, expect, test } from "bun:test";
import { ServiceAllocations } from "#core/ipam/mod.ts";
import { pool } from "#core/ipam/testing/mod.ts";
import { kubernetesAddress } from "./addresses.ts";
import {
  announcedAddresses,
  announcedServiceView,
  localPods,
  nodeView,
  podView,
  serviceView,
  steeredSliceView,
} from "./mod.ts";

const metadata = {
  name: "web",
  namespace: "shop",
  uid: "u1",
  resourceVersion: "7",
  creationTimestamp: "2026-01-01T00:00:00Z",
};

function service(spec, ...ingress) {
  return {
    metadata: { ...metadata, annotations: { "metallb.io/ip-allocated-from-pool": "lan" } },
    spec: { type: "LoadBalancer", clusterIPs: ["10.96.0.1"], ports: [{ port: 80 }], ...spec },
    status: { loadBalancer: { ingress: ingress.map((ip) => ({ ip })) } },
  };
}

test.each([
  ["010.000.00.001", "10.0.0.1"],
  ["::ffff:10.0.0.01", "10.0.0.1"],
  ["::FFFF:a00:1", "10.0.0.1"],
  ["0FD00:0:00000::00A0", "fd00::a0"],
  ["100.0.0.100", "100.0.0.100"],
  ["None", undefined],
  ["db.example.com", undefined],
  ["fe80::1%eth0", undefined],
  ["0256.0.0.1", undefined],
  ["", undefined],
])("Kubernetes reads %p as %p", (written, address) => {
  expect(kubernetesAddress(written)).toBe(address);
});

describe.each([
  ["the controller", serviceView],
  ["a speaker", (object) => announcedServiceView(object, ["shop/web"])],
])("in %s", (_, read) => {
  test("an address with a leading zero in the status is set aside, and the others stay", () => {
    expect(read(service({}, "192.168.050.209", "FD00:0::1"))).toMatchObject({
      ingress: ["fd00::1"],
      unreadableIngress: ["192.168.050.209"],
    });
    expect(read(service({}, "192.168.50.209")).unreadableIngress).toBeUndefined();
  });

  test("cluster IPs and external IPs are those that kube-proxy serves", () => {
    const spec = { clusterIPs: ["10.096.0.1"], externalIPs: ["::ffff:192.0.2.1", "192.0.2.002"] };
    expect(read(service(spec))).toMatchObject({
      clusterIPs: ["10.96.0.1"],
      externalIPs: ["192.0.2.1", "192.0.2.2"],
    });
  });

  test("a headless Service has no cluster IP", () => {
    expect(read(service({ type: "ClusterIP", clusterIP: "None", clusterIPs: ["None"] })).clusterIPs).toEqual(
      [],
    );
  });
});

describe("the controller corrects a status", () => {
  function decide(...ingress) {
    const allocations = new ServiceAllocations();
    allocations.setPools([pool("lan", ["192.168.50.200-192.168.50.209"])]);
    allocations.upsert(serviceView(service({}, ...ingress)));
    const [{ addresses, needsWrite, events }] = allocations.startAllocating();
    return { addresses, needsWrite, warns: events.some(({ reason }) => reason === "nolbIPsIPFamily") };
  }

  test.each([
    [["192.168.050.209"], "192.168.50.200", true, true],
    [["192.168.050.201", "192.168.50.209"], "192.168.50.209", true, true],
    [["::ffff:192.168.50.209"], "192.168.50.209", true, false],
    [["192.168.50.209"], "192.168.50.209", false, false],
  ])("from %j to %s", (ingress, address, needsWrite, warns) => {
    expect(decide(...ingress)).toEqual({ addresses: [address], needsWrite, warns });
  });
});

test("source ranges lose their spaces, leading zeros and host bits", () => {
  const loadBalancerSourceRanges = [" 10.0.0.7/8 ", "192.168.050.0/024", "FD00::1/64"];
  expect(announcedServiceView(service({ loadBalancerSourceRanges })).sourceRanges).toEqual([
    "10.0.0.0/8",
    "192.168.50.0/24",
    "fd00::/64",
  ]);
});

test("the blocks of cluster IPs are addresses", () => {
  const { clusterIpBlocks } = announcedServiceView(service({ clusterIPs: ["10.96.07.9", "FD00:10::1:A"] }));
  expect(clusterIpBlocks).toEqual(["10.96.7.0", "fd00:10::1:0"]);
});

test("a Node keeps only the InternalIPs that are addresses", () => {
  const addresses = ["node1", "192.168.050.11", "FD00::0B"].map((address) => ({
    type: "InternalIP",
    address,
  }));
  expect(nodeView({ metadata, spec: { podCIDRs: ["10.244.01.7/24"] }, status: { addresses } })).toMatchObject(
    {
      internalIPs: ["192.168.50.11", "fd00::b"],
      podCIDRs: ["10.244.1.0/24"],
    },
  );
});

test("a Pod's address is in canonical form", () => {
  expect(podView({ metadata, status: { podIP: "192.168.050.11" } }).podIP).toBe("192.168.50.11");
});

test("the ready Pods of a slice are those with an address", () => {
  const targetRef = { kind: "Pod", namespace: "shop" };
  const slice = {
    metadata: {
      ...metadata,
      labels: { "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io" },
    },
    endpoints: ["10.244.01.7", "db.example.com"].map((address) => ({
      addresses: [address],
      nodeName: "a",
      targetRef,
    })),
  };
  expect(steeredSliceView(slice).ready.pods).toBe("10.244.1.7 a");
  expect(localPods(slice, "a")).toEqual([{ address: "10.244.1.7", isTerminating: false }]);
});

test("a ServiceL2Status announces only what is an address", () => {
  const annotations = { "metallb.io/announced-addresses": "192.168.050.209,FD00::1," };
  expect(announcedAddresses({ metadata: { annotations } })).toEqual(["fd00::1"]);
});
