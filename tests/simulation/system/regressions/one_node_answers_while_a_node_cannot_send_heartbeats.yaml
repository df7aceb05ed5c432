# node1 took the probes of the others for signs of life, and went on using their facts.
seed: 1
nodes: 3
controllers: 1
restMs: 0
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
  - { set: node, name: node3, to: { zone: b, isDrained: true } }
episodes:
  - - { atMs: 0, fault: firewall, nodes: [node1], direction: out, forMs: 12000 }
