/** Why a valid setting has no effect. A finding quotes these as its cause. */
export const ignoredSettingsTexts = {
  "ignored.wider-advertisement":
    "L2Advertisement {advertisement} announces the same pools from all nodes and on all interfaces",
  "ignored.no-preferred-node": "none of the advertisement's nodes matches a preference",
  "ignored.external-peers":
    "only iBGP peers receive a local preference, and all peers of this advertisement use eBGP",
  "ignored.internal-peers":
    "only eBGP peers receive a longer AS path, and all peers of this advertisement use iBGP",
  "ignored.passive-peer": "the speaker never connects to a passive peer, and always listens on port {port}",
  "ignored.no-echo":
    "Echo packets need a single-hop session without link-local addresses, and every BGPPeer with this profile has ebgpMultiHop, metallb.io/ttl-security or a link-local address",
  "ignored.needs-annotation": "the annotation {name} is missing",
  "ignored.former-name": "{name} has a different value and takes precedence",
  "ignored.egress-limit": "only metallb.io/egress-to can limit egress",
  "ignored.no-dhcp": 'pool "{pool}" does not get its addresses by DHCP',
  "ignored.reservation":
    'a reservation in pool "{pool}" does not move a Service that has an address, or that requests another one. To move the Service, request the reserved address with metallb.io/loadBalancerIPs',
} as const satisfies Record<string, string>;
