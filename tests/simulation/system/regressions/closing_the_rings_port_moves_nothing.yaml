# The ring found living speakers dead, and their backups answered too for 4 s.
seed: 1
nodes: 3
controllers: 1
restMs: 0
clusterIps: served
isSteady: true
setup:
  - { set: pool, name: lan, to: { first: 1, last: 5 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: endpoints, name: web, to: { nodes: [node1] } }
  - { set: service, name: web, to: { families: [IPv4], port: 80 } }
  - { set: endpoints, name: dns, to: { nodes: [node1] } }
  - { set: service, name: dns, to: { families: [IPv4], port: 80 } }
  - { set: endpoints, name: mail, to: { nodes: [node1] } }
  - { set: service, name: mail, to: { families: [IPv4], port: 80 } }
  - { set: endpoints, name: git, to: { nodes: [node1] } }
  - { set: service, name: git, to: { families: [IPv4], port: 80 } }
  - { set: endpoints, name: db, to: { nodes: [node1] } }
  - { set: service, name: db, to: { families: [IPv4], port: 80 } }
episodes:
  - - { atMs: 0, fault: firewall, nodes: [node1, node2, node3], direction: in, forMs: 8000 }
  - - { atMs: 0, fault: firewall, nodes: [node3], direction: in, forMs: 8000 }
  - - { atMs: 0, fault: firewall, nodes: [node3], direction: out, forMs: 8000 }
  - - { atMs: 0, fault: firewall, nodes: [node3], direction: both, forMs: 8000 }
  # The question on memberlist's port needed the main threads, so a late answer counted as a death.
  - - { atMs: 0, fault: stall, component: speaker, node: node1, forMs: 1500 }
    - { atMs: 0, fault: stall, component: speaker, node: node2, forMs: 1500 }
    - { atMs: 10, fault: firewall, nodes: [node1, node2, node3], direction: in, forMs: 8000 }
