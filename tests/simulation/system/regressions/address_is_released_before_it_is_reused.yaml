# An address was written to its next Service while the write that released it was still under way.
seed: 1
nodes: 3
controllers: 1
restMs: 0
setup:
  - { set: pool, name: lan, to: { first: 1, last: 4 } }
  - { set: pool, name: routed, to: { first: 1, last: 4 } }
  - { set: service, name: old1, to: { families: [IPv4], port: 80, pool: lan } }
  - { set: service, name: old2, to: { families: [IPv4], port: 80, pool: lan } }
  - { set: service, name: old3, to: { families: [IPv4], port: 80, pool: lan } }
  - { set: service, name: old4, to: { families: [IPv4], port: 80, pool: lan } }
episodes:
  - - { atMs: 0, fault: api, kind: slow, pods: controller, forMs: 8000 }
    - { atMs: 100, set: service, name: old1, to: { families: [IPv4], port: 80, pool: routed } }
    - { atMs: 100, set: service, name: old2, to: { families: [IPv4], port: 80, pool: routed } }
    - { atMs: 100, set: service, name: old3, to: { families: [IPv4], port: 80, pool: routed } }
    - { atMs: 100, set: service, name: old4, to: { families: [IPv4], port: 80, pool: routed } }
    - { atMs: 110, set: service, name: new1, to: { families: [IPv4], port: 80, pool: lan } }
    - { atMs: 110, set: service, name: new2, to: { families: [IPv4], port: 80, pool: lan } }
    - { atMs: 110, set: service, name: new3, to: { families: [IPv4], port: 80, pool: lan } }
    - { atMs: 110, set: service, name: new4, to: { families: [IPv4], port: 80, pool: lan } }
