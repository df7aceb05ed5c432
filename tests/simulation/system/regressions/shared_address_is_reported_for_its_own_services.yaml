# metallb_speaker_announced listed the IPv6 address of dns for web too.
seed: 1
nodes: 3
controllers: 1
restMs: 1000
setup:
  - { set: pool, name: lan, to: { first: 1, last: 1 } }
  - { set: l2, name: l2, to: { pools: [lan] } }
  - { set: endpoints, name: dns, to: { nodes: [node1] } }
  - { set: endpoints, name: web, to: { nodes: [node1] } }
  - { set: service, name: dns, to: { families: [IPv4, IPv6], port: 53, sharingKey: shared } }
episodes:
  - - { atMs: 0, set: service, name: web, to: { families: [IPv4], port: 80, sharingKey: shared } }
