/** `metallb.io/return-via`. */
export const returnPathsTexts = {
  "rule.return-via-malformed":
    '{text} is not allowed; write "peer", or one gateway for each family, such as "10.20.0.1, 2001:db8::1". A link-local one needs its interface: "fe80::1%eth1"',
  "rule.return-via-family": "the gateway {gateway} is {family}, but the pool has no {family} addresses",
  "rule.return-via-inside":
    "the gateway {gateway} is an address of the pool; take it out of the ranges, or list it in metallb.io/exclude-addresses",
  "return.via-gateway": 'replies from pool "{pool}" leave by {gateway} on every node that has its subnet',
  "return.via-peers":
    'replies from pool "{pool}" leave by these BGPPeers while their sessions are up: {peers}',
  "return.by-routes": 'replies from pool "{pool}" follow the nodes\' own routes',
  "return.in-use": "replies leave by {gateway} on {nodes}",
  "return.direct":
    "the nodes reply directly to clients in {subnet}, so the router sees one direction of their connections. A stateful firewall there stalls them, and the delivery check cannot see that (docs/bgp.md#clients-in-the-nodes-subnet)",
  "remedy.return-via-peer": "Reply through the peers",
} as const;
