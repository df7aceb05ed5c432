seed: 810284
nodes: 3
controllers: 1
restMs: 0
strangerHas:
  - 192.168.200.3
  - fd00::200:2
clusterIps: served
setup:
  - { set: pool, name: lan, to: { first: 2, last: 4 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: peer, name: external, to: { holdSeconds: 9, hasBfd: true } }
  - { set: endpoints, name: db, to: { nodes: [node3] } }
  - { set: endpoints, name: vpn, to: { nodes: [node1, node2] } }
  - { set: service, name: db, to: { families: [IPv4], port: 443, sharingKey: shared } }
  - { set: service, name: vpn, to: { families: [IPv6], port: 80 } }
episodes:
  - - { atMs: 53, fault: crash, component: speaker, node: node3, forMs: 2123, isInspected: true }
    - { atMs: 102, fault: one-way, from: [node2], to: [node1, node3], forMs: 404 }
    - { atMs: 102, fault: unplug, node: node1, forMs: 862 }
    - { atMs: 3380, fault: freeze, node: node3, forMs: 38585 }
    - { atMs: 3440, fault: partition, nodes: [node3, node2], keepsUplinks: false, forMs: 243 }
    - { atMs: 3563, fault: partition, nodes: [node1, node3], keepsUplinks: true, forMs: 735 }
    - { atMs: 4196, fault: noise, loss: 0.05, duplication: 0.2, delayMs: 400, forMs: 2813 }
    - { atMs: 4196, fault: freeze, node: node2, forMs: 11461 }
    - { atMs: 5312, fault: unplug, node: node1, forMs: 4300 }
