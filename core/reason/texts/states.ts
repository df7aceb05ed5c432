/** States of an address on a node, and their changes (core/l2/announcement). */
export const statesTexts = {
  "state.starting": "node {node} should announce it, but has not sent the first gratuitous frame yet",
  "state.probing": "node {node} asks the network whether another host uses the address",
  "state.node-answers":
    "node {node} does not announce {address}, because another node, MAC {mac}, keeps answering for it. With kube-proxy in IPVS mode run metallb strictarp enable --restart. Otherwise that node has the address on an interface, and the Service needs another one",
  "state.overdue":
    "node {node} has tried to announce the address for more than 15 s without success. Check its speaker's log",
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
