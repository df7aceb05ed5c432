/** What a preview says about the result of a change (core/report). */
export const predictionsTexts = {
  "predict.new-session":
    "the session with {peer} is new, and comes up only if the router is configured for it",
  "predict.changed-password":
    "the session with {peer} continues only if the router gets the same password within the hold time",
  "predict.changed-session":
    "the session with {peer} gets other settings, and stays up only if the router accepts them",
  "predict.unreported-session": "the speaker does not report its session with {peer}",
  "predict.other-as":
    "the router of BGPPeer {peer} has AS {actual}, not {asked}, so the session will not come up again",
  "predict.unreported-interfaces": "the speaker on node {node} does not report which interfaces it has",
  "predict.fewer-interfaces":
    "node {node} stops answering on {interfaces}; clients on that network lose the addresses",
  "predict.pinned": "the Service asks for {wanted} with {setting} and accepts nothing else, but {details}",
  "predict.from-network": 'pool "{pool}" gets its addresses from the network',
  "predict.service-field": "{field} changes which requests reach which Pods. The Service may stop answering",
  "connections.kept":
    "node {to} forwards open connections to node {from}, which serves them for up to {duration}",
  "connections.share":
    "node {node} serves {percent} % of the new connections (metallb.io/serve-from: all-nodes)",
  "connections.all-nodes":
    "with metallb.io/serve-from: all-nodes each connection stays on the node that serves it",
  "connections.no-right":
    "open connections to addresses that move to node {to} will break, because its speaker runs without --net-admin",
  "connections.off":
    "open connections to addresses that move to node {to} will break, because its speaker has --keep-connections=0",
  "connections.safe-mode":
    "open connections to addresses that move will break, because no node forwards connections in safe mode",
  "connections.drained-node":
    "node {node} is drained and still serves open connections ({count}). Those that reach it through another node will break",
  "connections.earlier-node":
    "addresses have recently moved away from {nodes}. Any connections that are still forwarded there will break",
  "connections.no-path":
    "node {to} cannot forward connections to node {from}, which needs a speaker of metallb-ts and an address of that family in the same subnet",
  "cordon.keeps-routes":
    "{node} keeps its BGP routes while it is only cordoned, because connections would break if they moved to {other} in another subnet. The annotation metallb.io/drain=true moves them anyway",
  "cordon.too-many-nodes":
    "{node} keeps its BGP routes while it is only cordoned, because connections would break in a subnet with more than {limit} speakers. The annotation metallb.io/drain=true moves them anyway",
  "cordon.keeps-addresses":
    "{node} and {other} may announce the same layer 2 pool from different subnets. Connections would break between them, so a cordon moves no traffic. The annotation metallb.io/drain=true moves it anyway",
  "drain.moving":
    "{node} still receives new connections for a few seconds, until its addresses and routes have moved",
  "drain.last-announcer": "{node} still receives new connections, because no other node can take {address}",
  "drain.last-route":
    "{node} still receives new connections, because no other node announces {service} to the same router. The route carries GRACEFUL_SHUTDOWN, and stays until the speaker stops",
  "drain.unknown-nodes":
    "{node} still receives new connections, because not all speakers exchange heartbeats. Open UDP 7947 between the nodes, and complete any migration from MetalLB",
  "takeover.kept": "the nodes forward packets to each other, so connections survive a short fault",
  "takeover.kept-in-subnet":
    "the nodes forward packets only within a subnet, so a connection breaks if it moves between subnets, as from {node} to {other}",
  "takeover.default": "a short fault breaks connections until all speakers have been upgraded",
  "takeover.no-net-admin":
    "the wait keeps connections through a short fault. The recommended settings keep them too, and fail over within a second",
  "takeover.set": "--takeover-delay is set",
  "takeover.untried":
    "no path probe has shown yet that a faster failover keeps connections. The probes need a Service, and two nodes in one subnet",
  "takeover.off":
    "a faster failover would break connections, because --keep-connections or --reset-delay is off",
  "takeover.no-module":
    "a faster failover would break connections, because the kernel of {node} lacks NFT_DUP_IPV4 or another module that forwards packets",
  "takeover.bypassed":
    "a faster failover would break connections, because the proxy on {node} bypasses nftables, as Cilium's does",
  "takeover.rules-fail": "a faster failover would break connections, because nft fails on {node}",
  "takeover.feature-stopped":
    "a faster failover would break connections, because the feature {feature} has stopped on {node}",
  "takeover.safe-mode": "safe mode is on, so a failover takes as long as with MetalLB",
  "takeover.blocked":
    "a faster failover would break connections, because a switch, a firewall or an eBPF proxy drops the packets that {node} forwards",
  "takeover.other-speaker":
    "a faster failover would break connections, because the speaker on {node} is MetalLB's, lacks NET_ADMIN, or is not reached by the heartbeat ring",
  "takeover.other-node": "a faster failover would break connections, because {node} cannot forward packets",
  "connections.unproved":
    "open connections may break: node {to} cannot probe its path to node {from}. Both speakers need this release and working rules with --net-admin",
  "connections.bgp":
    "over BGP other nodes get the traffic; each open connection that a router sends to another node may break",
  "predict.no-node": 'there is no node "{node}"',
  "predict.stays": "no other node can announce it, so it stays on node {node}",
  "predict.not-former":
    "{service} does not get back {address}, which it had before. If that address is free, enter it under “Keep this address” afterwards",
  "predict.stays-unpinned":
    "the Service keeps {address} for now. To give it another address, enter that one under “Keep this address”",
  "predict.stays-local":
    "its externalTrafficPolicy is Local, and no other node that may announce it has a ready Pod. It stays on node {node} until its Pods move",
  "predict.older-speakers":
    "the speakers run different releases. A release without safe mode keeps its checks on, so other addresses may move",
  "predict.checks-restart":
    "the checks start again without their earlier results. If they find a fault on a node, its addresses move away",
  "predict.cordons-count":
    "cordoned nodes ({nodes}) hand their addresses over if the speakers run with --drain-on-cordon and can keep the connections",
  "predict.not-shown": "a part of the result cannot be predicted",
} as const;
