import { expect, test } from "bun:test";
import { view } from "#core/ipam/testing/mod.ts";
import { isIngress, steeringInside, steeringOutside } from "./steered_services.ts";

const named = (name) => ({ labels: { "app.kubernetes.io/name": name } });
const annotated = (value) => ({ annotations: { "metallb.io/ingress": value } });

test.each([
  [named("traefik"), true],
  [named("ingress-nginx"), true],
  [{ labels: { "gateway.networking.k8s.io/gateway-name": "edge" } }, true],
  [named("prometheus"), false],
  [{ ...named("traefik"), type: "ClusterIP" }, false],
  [{ ...named("traefik"), ...annotated("false") }, false],
  [{ ...named("own-proxy"), ...annotated("true") }, true],
])("a Service with %j is an ingress: %p", (fields, expected) => {
  expect(isIngress(view("proxy", fields))).toBe(expected);
});

test.each([
  [{}, "at-once", "at-once"],
  [{ externalTrafficPolicy: "Local" }, "never", "at-once"],
  [{ isInternalLocal: true }, "at-once", "never"],
  [{ clusterIPs: [] }, "at-once", "never"],
  [{ hasSessionAffinity: true }, "after-reset-delay", "after-reset-delay"],
  [{ labels: { "service.kubernetes.io/service-proxy-name": "other" } }, "never", "never"],
])("a Service with %j is steered %s outside, and %s inside", (fields, outside, inside) => {
  const service = view("web", { externalTrafficPolicy: "Cluster", clusterIPs: ["10.96.0.80"], ...fields });
  expect([steeringOutside(service), steeringInside(service)]).toEqual([outside, inside]);
});
