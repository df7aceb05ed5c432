/**
 * The BGP state that users read with `kubectl`: ServiceBGPStatus has the peers to which a node announces a Service, and
 * BGPSessionState the state of each session. Each speaker writes only its own objects.
 *
 * ```ts
 * const statuses = new BgpStatuses({ options, client, namespace, log, signal });
 * statuses.servicePeers("shop/web", ["tor"]);
 * statuses.sessions(bgp.sessions()); // after each change
 * statuses.start();                  // after the first decision
 * ```
 */
export { BgpStatuses, openBgpStatuses } from "./bgp_statuses.ts";
