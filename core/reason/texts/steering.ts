/** The attributes by which a BGPAdvertisement makes routers prefer some nodes. */
export const steeringTexts = {
  "rule.advertisement-steering-conflict":
    'BGPAdvertisements "{first}" and "{second}" would announce the same prefixes of IPAddressPool "{pool}" to a common peer from a common node, with {setting} {ours} and {theirs}; give both the same, or different peers or nodes',
  "announce.steering-conflict":
    "BGPAdvertisements {first} and {second} announce the Service to the same peers with different {setting} ({ours} and {theirs}); give both the same",
  "steer.prepend":
    "external peers get the node's AS {count} more times in the path, so they prefer other paths (asPathPrepend or metallb.io/as-path-prepend)",
  "steer.med": "routes have the MED {value}; routers prefer the lowest (metallb.io/med)",
  "steer.weights":
    "routes carry the number of ready Pods as link bandwidth: {nodes} (metallb.io/weight-by-endpoints)",
  "steer.weights-unused":
    "metallb.io/weight-by-endpoints has no effect, because with externalTrafficPolicy Cluster every node reaches every Pod",
} as const satisfies Record<string, string>;
