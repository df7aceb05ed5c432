/** The details of a card that loses packets: what was measured, whose traffic the card carries, and what happens to the other addresses. */
export const overloadsTexts = {
  "loss.on-busy-card": "The card receives {received} and sends {sent}. {details}",
  "loss.on-quiet-card": "The card carries almost no traffic. {details}",
  "loss.card-errors": "Its error counters rise, so its cable or its switch port is faulty. {details}",
  "overload.by-address":
    "The busiest address is {busiestAddress} (Service {service}) with {rate}. A busy address does not move by itself, because it could take the loss along. {details}",
  "overload.by-other-traffic":
    "The traffic is not that of a Service address, and may come from Pods, storage or a backup. {details}",
  "overload.by-unknown":
    "The busiest address is unknown, because the node counts no traffic without NET_ADMIN or with an eBPF proxy. {details}",
  "overload.quiet-left": "Layer 2 addresses with little traffic avoid the node",
  "overload.quiet-remain":
    "Some layer 2 addresses with little traffic are still on the node, because no other node has taken them over",
  "overload.quiet-stay":
    "The node keeps its layer 2 addresses. Those with little traffic leave only if the speakers count traffic and keep connections, and if another node loses no packets",
  "overload.speaker-silent":
    "the other speakers report that it loses many packets, so check its cable and the traffic to or from that node",
  "overload.nothing-moves": "The loss moves no address and withdraws no BGP route",
} as const;
