/**
 * BGP sessions of this node: sockets and timers around the engine in `core/bgp`, and their status objects.
 *
 * ```ts
 * const bgp = new BgpSpeaker({ nodeName: "node1", onChange: (sessions) => console.log(sessions) });
 * bgp.setPeers([{ name: "tor", address, port: 179, myASN: 64512, peerASN: 64513 }]);
 * bgp.setRoutes("tor", [{ prefix, communities: [] }]);
 * bgp.progress("tor", prefix); // { peer: "tor", state: "down", why: … }, and once it is sent, { …, state: "sent" }
 * ```
 */

export type { PeerSettings } from "./peer_settings.ts";
export { peerSettings } from "./peer_settings.ts";
export { Routes } from "./routes.ts";
export { type BgpDependencies, BgpSpeaker } from "./speaker.ts";
export { BgpStatuses } from "./statuses.ts";
export type { PeerMetrics } from "./views.ts";
