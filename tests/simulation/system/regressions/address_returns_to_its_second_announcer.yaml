seed: 253297450
nodes: 3
controllers: 1
restMs: 0
clusterIps: served
hasFlows: true
setup:
  - { set: pool, name: lan, to: { first: 1, last: 5 } }
  - { set: pool, name: routed, to: { first: 1, last: 5 } }
  - { set: l2, name: l2, to: { pools: [lan], servesFromAll: false } }
  - { set: peer, name: external, to: { holdSeconds: 3 } }
  - { set: endpoints, name: web, to: { nodes: [node1, node2] } }
  - { set: service, name: web, to: { families: [IPv4], port: 80, pool: lan, isLocal: true } }
  - { set: endpoints, name: dns, to: { nodes: [node2] } }
  - { set: service, name: dns, to: { families: [IPv4], port: 80, pool: lan, isLocal: true } }
  - { set: endpoints, name: mail, to: { nodes: [node2] } }
  - { set: service, name: mail, to: { families: [IPv4], port: 80, pool: lan, isLocal: false } }
  - { set: endpoints, name: git, to: { nodes: [node1, node3] } }
  - { set: service, name: git, to: { families: [IPv4], port: 80, pool: lan, isLocal: false } }
episodes:
  - - { atMs: 3, set: node, name: node1, to: { zone: a, isDrained: true } }
    - { atMs: 1471, set: endpoints, name: dns, to: { nodes: [node3] } }
    - { atMs: 1917, set: node, name: node2, to: { zone: a, isDrained: true } }
    - { atMs: 7850, set: node, name: node2, to: { zone: a, isDrained: false } }
