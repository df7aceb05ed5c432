/** The routes that nodes accept from a router (`metallb.io/accept-routes`). */
export const acceptedRoutesTexts = {
  "rule.route-filter":
    '{text} is not a prefix with an optional "ge" and "le"; write it as in "10.0.0.0/8 le 24, 0.0.0.0/0"',
  "rule.route-filter-host-bits": "{text} has bits set after its length; did you mean {prefix}?",
  "rule.route-filter-lengths": "{text} matches no route; allowed is {length} <= ge <= le <= {full}",
  "rule.route-filter-count": "there are {count} entries; allowed are up to {most}",
  "rule.accept-routes-vrf": "routes are only installed in the default VRF; remove the annotation or spec.vrf",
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
} as const satisfies Record<string, string>;
