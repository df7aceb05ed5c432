/**
 * From an empty cluster to a working address: a free range, the objects to make, the router's side, and the test.
 *
 * ```ts
 * const subnet = nodeSubnet(state); // a speaker asks for subnet.candidates
 * freeRange(subnet.candidates, used); // "192.168.1.240-192.168.1.250"
 * planSetup(state, { protocol: "layer2", pool: "first-pool", addresses }).objects;
 * routerSide(state, "router")?.frr;
 * ```
 */
export {
  exampleRange,
  firstAddresses,
  freeRange,
  freeRun,
  type NodeSubnet,
  nodeSubnet,
} from "./free_range.ts";
export {
  configurationWith,
  existingPeer,
  freePoolName,
  planSetup,
  type SetupField,
  type SetupObject,
  type SetupPlan,
  type SetupRequest,
} from "./plan.ts";
export { type RouterSide, routerSide } from "./router_side.ts";
export { serviceToTest, type TestStep, testSteps } from "./test_target.ts";
export { normalized, rangesIn } from "./typed.ts";
