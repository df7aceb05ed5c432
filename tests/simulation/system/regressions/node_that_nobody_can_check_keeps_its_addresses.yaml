seed: 1
nodes: 3
controllers: 1
restMs: 0
isSteady: true
setup:
  - { set: pool, name: lan, to: { first: 1, last: 2 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: endpoints, name: web, to: { nodes: [node1, node2, node3] } }
  - { set: service, name: web, to: { families: [IPv4, IPv6], port: 443 } }
episodes:
  - - { atMs: 0, fault: exceptions, features: [worker delivery-check], nodes: [node1, node2], forMs: 25000 }
