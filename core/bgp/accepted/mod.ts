/**
 * Routes from the router (`metallb.io/accept-routes`): which of a peer's routes match, and which of those the node installs.
 *
 * ```ts
 * received.receive(update);
 * const plan = planRoutes([{ peer: "tor", received, address }], parseKernelRoutes(listings, 109), cluster);
 * await runIp(routeCommands(kernel, plan.routes, 109));
 * ```
 */
export { type KernelRoutes, parseKernelRoutes, routeCommands } from "./kernel_routes.ts";
export { type ClusterNetworks, type Offer, planRoutes, type RoutePlan } from "./plan.ts";
export { ReceivedRoutes } from "./received_routes.ts";
