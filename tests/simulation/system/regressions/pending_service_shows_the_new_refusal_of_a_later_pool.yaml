seed: 810111
nodes: 3
controllers: 1
restMs: 0
strangerHas: []
setup:
  - { set: pool, name: lan, to: { first: 2, last: 2 } }
  - { set: pool, name: routed, to: { first: 2, last: 2 } }
  - { set: service, name: dns, to: { families: [IPv4], port: 53, sharingKey: shared } }
  - { set: service, name: mail, to: { families: [IPv4, IPv6], port: 80, isLocal: true, sharingKey: shared } }
episodes:
  - - {
        atMs: 13,
        set: service,
        name: dns,
        to: { families: [IPv4, IPv6], port: 443, isLocal: true, address: 192.168.200.4 },
      }
    - { atMs: 621, set: rival, name: rival-b, to: { blocks: [2] } }
    - { atMs: 626, set: rival, name: rival-c, to: { blocks: [3] } }
    - { atMs: 1255, set: rival, name: rival-a, to: { blocks: [1] } }
    - { atMs: 16010, set: service, name: web, to: { families: [IPv4], port: 80, sharingKey: shared } }
    - {
        atMs: 17776,
        set: service,
        name: mail,
        to: { families: [IPv4], port: 443, isLocal: true, address: 192.168.200.4, count: 3 },
      }
