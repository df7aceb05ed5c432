seed: 1
nodes: 4
controllers: 2
restMs: 0
setup:
  - { set: pool, name: lan, to: { first: 1, last: 6 } }
  - { set: pool, name: routed, to: { first: 1, last: 6 } }
  - { set: l2, name: l2, to: { pools: [lan], zone: a } }
  - { set: bgp, name: bgp, to: { pools: [routed] } }
  - { set: peer, name: external, to: { holdSeconds: 9 } }
  - { set: peer, name: internal, to: { holdSeconds: 90, hasBfd: true } }
  - { set: endpoints, name: web, to: { nodes: [node1, node3] } }
  - { set: service, name: web, to: { families: [IPv4], port: 80, pool: lan, isLocal: true } }
  - { set: endpoints, name: dns, to: { nodes: [node2, node3] } }
  - { set: service, name: dns, to: { families: [IPv4], port: 80, pool: lan, isLocal: true } }
  - { set: endpoints, name: mail, to: { nodes: [node2, node4] } }
  - { set: service, name: mail, to: { families: [IPv4], port: 80, pool: lan, isLocal: false } }
  - { set: endpoints, name: git, to: { nodes: [node4] } }
  - { set: service, name: git, to: { families: [IPv4], port: 80, pool: lan, isLocal: false } }
  - { set: endpoints, name: api, to: { nodes: [node2, node3] } }
  - { set: service, name: api, to: { families: [IPv4], port: 80, pool: routed, isLocal: true } }
  - { set: endpoints, name: db, to: { nodes: [node1, node4] } }
  - { set: service, name: db, to: { families: [IPv4], port: 80, pool: routed, isLocal: false } }
episodes:
  - - { atMs: 0, fault: reboot, node: node3, forMs: 14000 }
  - - { atMs: 0, fault: reboot, node: node4, forMs: 14000 }
  - - { atMs: 0, fault: reboot, node: node1, forMs: 14000 }
