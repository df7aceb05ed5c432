/** An ingress that may send requests to the Pods of a dead node. */
import { type ClusterState, compareNames } from "#core/cluster/mod.ts";
import { deadBackends, isIngressService } from "../ingress_backends.ts";
import type { Detected } from "./detected.ts";
import { isReachable } from "./reach.ts";

/** One problem for all ingresses, because the cause is on the nodes. */
export function ingressProblems(state: ClusterState): Detected[] {
  const { nodes: [name] = [], why } = deadBackends(state) ?? {};
  if (name === undefined) return [];
  const services = [...state.ownServices.keys()]
    .filter((service) => isIngressService(state, service) && isReachable(state, service))
    .sort(compareNames);
  if (services.length === 0) return [];
  return [{ code: "ingress.dead-backends", subject: { kind: "Node", name }, why, services }];
}
