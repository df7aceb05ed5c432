seed: 1
nodes: 3
controllers: 1
restMs: 0
clusterIps: served
hasFlows: true
setup:
  - { set: pool, name: lan, to: { first: 1, last: 5 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: endpoints, name: web, to: { nodes: [node1, node2, node3] } }
  - { set: service, name: web, to: { families: [IPv4], port: 80, pool: lan, isLocal: true } }
  - { set: endpoints, name: mail, to: { nodes: [node1, node2] } }
  - { set: service, name: mail, to: { families: [IPv4], port: 80, pool: lan, isLocal: false } }
episodes:
  - - { atMs: 1000, forMs: 3000, fault: partition, nodes: [node1], keepsUplinks: false }
    - { atMs: 3000, forMs: 8000, fault: late-thread, node: node1 }
    - { atMs: 3000, forMs: 8000, fault: late-thread, node: node2 }
    - { atMs: 3000, forMs: 8000, fault: late-thread, node: node3 }
