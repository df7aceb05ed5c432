# BGP: every node that a BGPPeer selects has a session with that router. With enableGracefulRestart, the router keeps the
# routes while a speaker restarts.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: top-of-rack
  namespace: metallb-system
spec:
  myASN: 64500
  peerASN: 64501
  peerAddress: 10.0.0.1
  enableGracefulRestart: true
---
# A router several hops away, with a password (RFC 2385) from a Secret and its own timers.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: far-away
  namespace: metallb-system
spec:
  myASN: 64500
  peerASN: 64502
  peerAddress: 172.30.0.3
  enableGracefulRestart: true
  peerPort: 1179
  sourceAddress: 10.0.0.10
  ebgpMultiHop: true
  routerID: 10.10.10.10
  holdTime: 30s
  keepaliveTime: 10s
  connectTime: 5s
  passwordSecret:
    name: far-away-password
---
apiVersion: v1
kind: Secret
metadata:
  name: far-away-password
  namespace: metallb-system
type: kubernetes.io/basic-auth
data:
  # "an-example-only", as `base64` writes it. The key username is not used.
  password: YW4tZXhhbXBsZS1vbmx5
---
# iBGP with a directly connected router, for the nodes of one rack.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: same-as
  namespace: metallb-system
spec:
  myASN: 64500
  peerASN: 64500
  peerAddress: 10.0.1.1
  enableGracefulRestart: true
  password: an-example-only
  bfdProfile: every-field
  nodeSelectors:
    - matchLabels:
        rack: frontend
      matchExpressions:
        - key: network-speed
          operator: NotIn
          values: [slow]
    - matchExpressions:
        - key: kubernetes.io/hostname
          operator: In
          values: [node-a, node-b]
---
# Any AS number but our own is accepted.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: dynamic
  namespace: metallb-system
spec:
  myASN: 64500
  dynamicASN: external
  peerAddress: 10.0.2.1
  enableGracefulRestart: true
---
# Over IPv6, with routes of both families, and another AS number for this router.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: dual-stack
  namespace: metallb-system
spec:
  myASN: 64500
  localASN: 64510
  peerASN: 64503
  peerAddress: 2001:db8:ffff::1
  enableGracefulRestart: true
  dualStackAddressFamily: true
---
# In a VRF of the nodes.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: in-vrf
  namespace: metallb-system
spec:
  myASN: 64500
  peerASN: 64504
  peerAddress: 10.0.0.1
  enableGracefulRestart: true
  vrf: red
---
# Unnumbered: the router at the other end of the interface.
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: unnumbered
  namespace: metallb-system
spec:
  myASN: 64500
  dynamicASN: external
  interface: eth1
  enableGracefulRestart: true
