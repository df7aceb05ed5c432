/** The details of the problem `network.overloaded`: what fills the link, and then what happens to the other addresses. */
export const overloadsTexts = {
  "overload.by-address":
    "The busiest address is {busiestAddress} (Service {service}) with {rate}. It does not move, because it would fill the next link too. {details}",
  "overload.by-other-traffic":
    "The traffic is not that of a Service address, and may come from Pods, storage or a backup. {details}",
  "overload.by-unknown":
    "The busiest address is unknown, because the node counts no traffic without NET_ADMIN or with an eBPF proxy. {details}",
  "overload.quiet-left": "The layer 2 addresses with little traffic have left the node",
  "overload.quiet-remain":
    "Some layer 2 addresses with little traffic are still on the node, because no other node has taken them over",
  "overload.quiet-stay":
    "The node keeps its layer 2 addresses. Those with little traffic leave only if the speakers count traffic and keep connections, and if at most half of the nodes lose packets",
  "overload.speaker-silent":
    "the other speakers report that its link is full, so find and limit the traffic to or from that node",
  "overload.nothing-moves": "The load moves no address and withdraws no BGP route",
} as const;
