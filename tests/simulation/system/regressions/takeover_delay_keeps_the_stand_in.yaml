seed: 1
nodes: 3
controllers: 1
restMs: 0
takeoverDelayMs: 5000
setup:
  - { set: pool, name: lan, to: { first: 1, last: 2 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: endpoints, name: web, to: { nodes: [node1, node2, node3] } }
  - { set: service, name: web, to: { families: [IPv4, IPv6], port: 443 } }
episodes:
  - - { atMs: 0, fault: crash, component: speaker, node: node1, forMs: 12000 }
  - - { atMs: 0, fault: crash, component: speaker, node: node2, forMs: 12000 }
  - - { atMs: 0, fault: crash, component: speaker, node: node3, forMs: 12000 }
