/** Why a route has not been sent to a BGP peer. */
export const routeProgressTexts = {
  "bgp.session-failing": "the BGP session with {peer} is not established. Last error: {error}",
  "bgp.overdue":
    "the route has waited for more than 15 s to be sent to {peer}. Check the session's page and the router's load",
  "bgp.queued": "the route is about to be sent to {peer}",
  "bgp.family-not-configured":
    "the session with {peer} carries no {family} routes; set dualStackAddressFamily: true on the BGPPeer to send both families",
  "bgp.family-not-negotiated":
    "the session with {peer} carries no {family} routes: the router did not offer this address family",
  "bgp.no-next-hop":
    "the node has no {family} address on the interface that leads to {peer}, so the route would have no next hop",
  "bgp.too-many-communities":
    "the communities of this route leave no room for its prefix in a BGP message to {peer}; use fewer communities",
} as const satisfies Record<string, string>;
