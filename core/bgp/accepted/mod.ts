/**
 * Routes from the router (`metallb.io/accept-routes`): which of a peer's routes match, and which of those the node installs.
 *
 * ```ts
 * received.receive(update);
 * const { routes } = planRoutes([{ peer: "tor", routes: [...received.routes.values()], address }], foreign, cluster);
 * ```
 */
export { type ClusterNetworks, type PeerImport, planRoutes, type RoutePlan } from "./plan.ts";
export { ReceivedRoutes } from "./received_routes.ts";
