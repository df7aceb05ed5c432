/** Steering, routes from the router (core/bgp/accepted, core/config), and why a router was not sent a route. */
export const routingTexts = {
  "rule.annotation-number": "{text} is not allowed; write a whole number from {least} to {most}",
  "rule.annotation-flag": "{text} is neither true nor false",
  "rule.advertisement-steering-conflict":
    'BGPAdvertisements "{first}" and "{second}" would announce the same prefixes of IPAddressPool "{pool}" to a common peer from a common node, with {setting} {ours} and {theirs}; give both the same, or different peers or nodes',
  "rule.route-filter":
    '{text} is not a prefix with an optional "ge" and "le"; write it as in "10.0.0.0/8 le 24, 0.0.0.0/0"',
  "rule.route-filter-host-bits": "{text} has bits set after its length; did you mean {prefix}?",
  "rule.route-filter-lengths": "{text} matches no route; allowed is {length} <= ge <= le <= {full}",
  "rule.route-filter-count": "there are {count} entries; allowed are up to {most}",
  "rule.accept-routes-vrf": "routes are only installed in the default VRF; remove the annotation or spec.vrf",
  "announce.steering-conflict":
    "BGPAdvertisements {first} and {second} announce the Service to the same peers with different {setting} ({ours} and {theirs}); give both the same",
  "steer.prepend":
    "external peers get the node's AS {count} more times in the path, so they prefer other paths (asPathPrepend or metallb.io/as-path-prepend)",
  "steer.med": "routes have the MED {value}; routers prefer the lowest (metallb.io/med)",
  "steer.weights":
    "routes carry the number of ready Pods as link bandwidth: {nodes} (metallb.io/weight-by-endpoints)",
  "steer.weights-unused":
    "metallb.io/weight-by-endpoints has no effect, because with externalTrafficPolicy Cluster every node reaches every Pod",
  "accept.filter":
    "nodes install the routes of BGPPeer {peer} that match {prefix}, and replies to clients follow them (metallb.io/accept-routes)",
  "accept.no-match": "metallb.io/accept-routes does not match it",
  "accept.loop": "its AS path has the node's own AS",
  "accept.over-limit": "the limit of {limit} routes is reached",
  "accept.own-route": "the node already has a route for it",
  "accept.node-network": "it would take traffic for {subnet}, a network of the node",
  "accept.pod-network": "it would take traffic for the Pod network {subnet}",
  "accept.service-network": "it would take traffic for the cluster IPs in {subnet}",
  "accept.next-hop": "its next hop {address} is not another host on a network of the node",
  "accept.better-path": "BGPPeer {peer} has a better path",
  "predict.accepted-routes":
    "nodes will install the routes of BGPPeer {peer} that match {prefix}; which these are depends on the router",
  "predict.removed-routes":
    "nodes remove routes that they have from BGPPeer {peer}, such as {prefix}; traffic to these takes other routes, if there are any",
  "bgp.session-failing": "the BGP session with {peer} is not established: {error}",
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
