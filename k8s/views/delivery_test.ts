import { expect, test } from "bun:test";
import { announcedServiceView, countedSliceView } from "./announced.ts";
import { nodeView } from "./kubernetes.ts";

const service = (spec: object, annotations = {}) =>
  announcedServiceView({
    metadata: { namespace: "default", name: "web", uid: "1", annotations },
    spec: { type: "LoadBalancer", ...spec },
  });

test("a speaker keeps the cluster IPs and ports only of the Services that it checks by them", () => {
  const object = {
    metadata: { namespace: "default", name: "kubernetes", uid: "1" },
    spec: { clusterIPs: ["10.96.0.1"], ports: [{ port: 443 }] },
  };
  expect(announcedServiceView(object)).toMatchObject({ clusterIPs: [], ports: [] });
  expect(announcedServiceView(object, ["default/kubernetes"])).toMatchObject(object.spec);
});

test("a speaker keeps the ports of a Service, with their node ports", () => {
  const ports = [{ protocol: "UDP", port: 53 }, { port: 80, nodePort: 30_080 }, { port: 443 }];
  expect(service({ ports }).ports).toMatchObject([
    { protocol: "UDP", port: 53 },
    { protocol: "TCP", port: 80, nodePort: 30_080 },
    { port: 443 },
  ]);
});

test.each([
  [{ sessionAffinity: "None", loadBalancerSourceRanges: [] }, {}, undefined, undefined],
  [{ loadBalancerSourceRanges: ["10.0.0.0/8"] }, {}, true, undefined],
  [{}, { "service.beta.kubernetes.io/load-balancer-source-ranges": "10.0.0.0/8" }, true, undefined],
  [{ trafficDistribution: "PreferClose" }, {}, undefined, true],
  [{}, { "service.kubernetes.io/topology-mode": "Auto" }, undefined, true],
])("what the delivery check reads from %j and %j", (spec, annotations, hasRanges, prefers) => {
  const { sourceRanges, prefersEndpoints } = service(spec, annotations);
  expect([sourceRanges && true, prefersEndpoints]).toEqual([hasRanges, prefers]);
});

test.each([
  ["ClientIP", true],
  ["None", undefined],
])("sessionAffinity %s", (sessionAffinity, expected) => {
  expect(service({ sessionAffinity }).hasSessionAffinity).toBe(expected);
});

test.each([
  [{ status: { conditions: [{ type: "Ready", status: "False", message: "node is shutting down" }] } }, true],
  [{ spec: { taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }] } }, true],
  [{ spec: { taints: [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }] } }, undefined],
  [
    { status: { conditions: [{ type: "Ready", status: "False", message: "PLEG is not healthy" }] } },
    undefined,
  ],
])("whether a node with %j is shutting down", (fields, isShuttingDown) => {
  expect(nodeView({ metadata: { name: "node1" }, ...fields }).isShuttingDown).toBe(isShuttingDown);
});

test.each([
  [{ addresses: ["192.0.2.1"] }, ["", "dns/UDP"], true],
  [{ addresses: ["10.1.0.1"], targetRef: { kind: "Pod" } }, ["", "dns/UDP"], undefined],
  [{ addresses: ["192.192.192.192"] }, ["*"], true],
])("the ports of the endpoint %j, and whether it is no Pod", (endpoint, served, isExternal) => {
  const ports = [{ port: 80 }, { name: "dns", protocol: "UDP", port: 53 }];
  const slice = countedSliceView({
    metadata: { namespace: "default", name: "web" },
    endpoints: [endpoint],
    ports,
  });
  expect([slice.servedPorts, slice.endpoints[0].isExternal]).toEqual([served, isExternal]);
});

test("a ready endpoint does not hide a broken one on its node", () => {
  const on = (nodeName: string, ready = true) => ({ addresses: ["pod"], nodeName, conditions: { ready } });
  const { endpoints } = countedSliceView({
    metadata: { namespace: "default", name: "web" },
    endpoints: [on("node1"), on("node1", false), on("node2")],
  });
  expect(endpoints.map(({ hasUnready }) => hasUnready)).toEqual([true, undefined]);
});
