# A handover stayed interrupted after its target had counted as dead for an instant, so two nodes kept answering.
seed: 165
nodes: 3
controllers: 1
restMs: 0
strangerHas: []
setup:
  - { set: pool, name: lan, to: { first: 2, last: 5 } }
  - { set: endpoints, name: dns, to: { nodes: [node1, node2] } }
  - { set: service, name: dns, to: { families: [IPv4], port: 53, sharingKey: shared } }
episodes:
  - - { atMs: 6162, set: node, name: node1, to: { zone: b, isDrained: true, isExcluded: true } }
    - { atMs: 8911, fault: partition, nodes: [node1, node2], keepsUplinks: false, forMs: 4801 }
    - { atMs: 9783, set: l2, name: l2, to: { pools: [lan, routed] } }
    - { atMs: 11694, fault: api, kind: lagging-watches, pods: speaker-node1-, forMs: 33712 }
    - { atMs: 16419, fault: partition, nodes: [node2], keepsUplinks: false, forMs: 6431 }
    - { atMs: 22601, fault: partition, nodes: [node3, node1], keepsUplinks: true, forMs: 2319 }
    - { atMs: 32550, set: node, name: node1, to: { zone: b } }
    - { atMs: 32949, fault: partition, nodes: [node2], keepsUplinks: true, forMs: 5639 }
