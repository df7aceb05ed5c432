seed: 376
nodes: 3
controllers: 1
restMs: 0
setup:
  - { set: pool, name: lan, to: { first: 1, last: 2 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: endpoints, name: web, to: { nodes: [node1, node2, node3] } }
  - { set: service, name: web, to: { families: [IPv4, IPv6], port: 443, sharingKey: shared } }
episodes:
  - - { atMs: 1346, fault: freeze, node: node2, forMs: 13550 }
    - { atMs: 3833, set: pool, name: lan, to: { first: 2, last: 5 } }
    - { atMs: 4143, fault: crash, component: speaker, node: node3, forMs: 10107 }
    - { atMs: 4144, fault: crash, component: speaker, node: node1, forMs: 236 }
    - { atMs: 4942, set: service, name: dns, to: { families: [IPv4], port: 80, sharingKey: shared } }
    - { atMs: 5204, set: service, name: web, to: { families: [IPv4, IPv6], port: 80, sharingKey: shared } }
    - { atMs: 15654, fault: replace, component: speaker, node: node1, forMs: 637 }
