seed: 1
nodes: 3
controllers: 1
restMs: 0
takeoverDelayMs: 5000
isSteady: true
setup:
  - { set: pool, name: lan, to: { first: 1, last: 2 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: endpoints, name: web, to: { nodes: [node1, node2, node3] } }
  - { set: service, name: web, to: { families: [IPv4, IPv6], port: 443 } }
episodes:
  - - { atMs: 0, fault: partition, nodes: [node1], keepsUplinks: false, forMs: 5000 }
    - { atMs: 15000, fault: partition, nodes: [node2], keepsUplinks: false, forMs: 5000 }
    - { atMs: 30000, fault: partition, nodes: [node3], keepsUplinks: false, forMs: 5000 }
