seed: 1053
nodes: 3
controllers: 2
restMs: 5000
setup:
  - { set: pool, name: lan, to: { first: 2, last: 3 } }
  - { set: service, name: web, to: { families: [IPv4], port: 443, sharingKey: shared } }
  - { set: service, name: mail, to: { families: [IPv4], port: 80, sharingKey: shared } }
episodes:
  - - { atMs: 53, fault: reboot, node: node2, forMs: 3129 }
    - { atMs: 2652, set: service, name: mail, to: { families: [IPv4], port: 443, sharingKey: shared } }
