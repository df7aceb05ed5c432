/** States of an address on a node, and their changes (core/l2/announcement). */
export const statesTexts = {
  "state.starting": "node {node} should announce it, but has not sent the first gratuitous frame yet",
  "state.probing": "node {node} asks the network whether another host uses the address",
  "state.announced": "node {node} answers on {interfaces}",
  "state.standing-in": "node {node} answers with the MAC of node {absent}, whose speaker restarts",
  "state.recorded": "node {node} would announce it; its speaker only records",
  "state.handing-over": "node {node} answers until node {to} does",
  "state.no-such-interface":
    "node {node} has no usable interface of those that the L2Advertisements name ({wanted}); usable there: {present}",
  "state.no-interface": "node {node} has no usable interface",
  "state.self-check": "the speaker on node {node} finds that it does not answer: {fault}",
  "state.route-sent": "node {node} sent the route to {peers}",
  "state.no-peer": "node {node} has no BGPPeer to send the route to",
  "state.other": "the speaker is newer than this program, which does not know its reason",
  "move.no-successor": "node {from} stopped answering, and no other node may announce the address",
  "move.back": "node {to} announces it again",
} as const satisfies Record<string, string>;
