seed: 810167
nodes: 3
controllers: 1
restMs: 0
strangerHas:
  - 192.168.200.3
  - fd00::200:2
setup:
  - { set: pool, name: lan, to: { first: 2, last: 2 } }
  - { set: pool, name: routed, to: { first: 1, last: 3 } }
  - { set: l2, name: l2, to: { pools: [lan, routed] } }
  - { set: endpoints, name: git, to: { nodes: [node1, node2] } }
  - { set: service, name: mail, to: { families: [IPv4], port: 443, sharingKey: shared } }
  - { set: service, name: git, to: { families: [IPv4, IPv6], port: 80 } }
  - { set: service, name: db, to: { families: [IPv4, IPv6], port: 53, isLocal: true } }
episodes:
  - - { atMs: 12000, fault: no-delivery, node: node2, forMs: 7418 }
