/** Why a BGP session has failed. The speaker also reports the error in the protocol's own words, which are English. */
export const sessionFailureTexts = {
  "session.speaker-silent": "the node's speaker does not answer",
  "session.password": "the passwords of the router and the BGPPeer probably differ",
  "session.low-ttl": "the router answers with a TTL below 255, which metallb.io/ttl-security does not allow",
  "session.hold-timer": "no message from the router arrived within the hold time",
  "session.bfd-down": "BFD has lost contact with the router",
  "session.closed-by-router": "the router has closed the session with the BGP error {notification}",
  "session.closed-by-node": "the node has closed the session with the BGP error {notification}",
  "session.connection-lost": "the connection to the router has ended",
  "session.refused": "the router refuses the connection",
  "session.no-route": "the node cannot reach the router",
  "session.no-answer": "the router does not answer",
  "session.other": "the connection has failed",
} as const satisfies Record<string, string>;
