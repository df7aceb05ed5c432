seed: 6
nodes: 3
controllers: 1
restMs: 0
clusterIps: served
setup:
  - { set: pool, name: lan, to: { first: 1, last: 1 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: endpoints, name: red-1, to: { nodes: [node1, node2, node3] } }
  - { set: endpoints, name: blue-1, to: { nodes: [node1, node2, node3] } }
  - { set: service, name: red-1, to: { families: [IPv4], port: 80, sharingKey: edge } }
  - { set: service, name: blue-1, to: { families: [IPv4], port: 81, sharingKey: edge } }
episodes:
  - - { atMs: 0, fault: answers-through, service: blue-1, nodes: [node1], forMs: 20000 }
