seed: 810034
nodes: 3
controllers: 1
restMs: 0
strangerHas: []
clusterIps: served
setup:
  - { set: pool, name: lan, to: { first: 2, last: 5 } }
  - { set: l2, name: l2, to: { pools: [lan], isSpread: true } }
  - { set: endpoints, name: mail, to: { nodes: [node1] } }
  - {
      set: service,
      name: mail,
      to: { families: [IPv4], port: 53, sharingKey: shared, address: 192.168.200.3 },
    }
episodes:
  - - { atMs: 47, fault: api, kind: expired-watches, pods: "", forMs: 3938 }
    - { atMs: 278, fault: other-balancer, service: mail, isAppended: false, forMs: 0 }
    - { atMs: 913, fault: api, kind: outage, pods: "", forMs: 10246 }
