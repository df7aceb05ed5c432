# The invariant requests-answered judges the time. Each node dies once, and the last one while the API server is away.
seed: 1
nodes: 3
controllers: 1
restMs: 0
hasFlows: true
setup:
  - { set: pool, name: lan, to: { first: 1, last: 5 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: endpoints, name: web, to: { nodes: [node1, node2, node3] } }
  - { set: service, name: web, to: { families: [IPv4], port: 80, pool: lan } }
episodes:
  - - { atMs: 0, fault: reboot, node: node1, forMs: 5000 }
  - - { atMs: 0, fault: reboot, node: node2, forMs: 5000 }
  - - { atMs: 0, fault: api, kind: outage, pods: speaker-, forMs: 5000 }
    - { atMs: 1000, fault: reboot, node: node3, forMs: 5000 }
