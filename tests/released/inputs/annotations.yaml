apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: example
  namespace: metallb-system
  annotations:
    metallb.io/exclude-addresses: 192.168.1.200, 192.168.1.202-192.168.1.205
    metallb.io/reservations: default/ingress=192.168.1.213
    metallb.io/reuse-after: 10m
    metallb.io/quota-per-namespace: default=1,*=5
    metallb.io/on-removal: keep
spec: { addresses: [192.168.1.0/24] }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: example
  namespace: metallb-system
  annotations:
    metallb.io/failback: never
    metallb.io/spread: bounded
    metallb.io/require-connected-route: "true"
    metallb.io/endpoint-delay: 500ms
spec: { ipAddressPools: [example] }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: example
  namespace: metallb-system
  annotations:
    metallb.io/connection-mode: passive
    metallb.io/ttl-security: "true"
    metallb.io/graceful-shutdown-time: 5s
    metallb.io/long-lived-stale-time: 1h
spec: { myASN: 64500, peerASN: 64501, peerAddress: 192.168.1.1, enableGracefulRestart: true }
---
apiVersion: v1
kind: Node
metadata:
  name: example
  annotations:
    metallb.io/drain: "true"
    metallb.io/bgp-my-asn: "64601"
    metallb.io/bgp-peer-asn: example=64701
    metallb.io/bgp-peer-address: example=10.1.0.1
    metallb.io/bgp-source-address: 10.1.0.11
    metallb.io/bgp-router-id: 192.0.2.11
---
apiVersion: v1
kind: Service
metadata:
  name: example
  annotations:
    metallb.io/address-pool: example
    metallb.io/loadBalancerIPs: 192.168.1.50
    metallb.io/allow-shared-ip: key
    metallb.io/reserve: "true"
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: home
  namespace: metallb-system
  annotations:
    metallb.io/prefix-from: eth0
    metallb.io/prefix-grace-period: 1h
    metallb.io/external-ips: announce
    metallb.io/ignore-load-balancer-ip: "true"
spec: { addresses: ["::f0-::ff"] }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: office
  namespace: metallb-system
  annotations:
    metallb.io/dhcp: eth0
spec: { addresses: [] }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: patterns
  namespace: metallb-system
  annotations:
    metallb.io/interfaces: eth*,eno1
spec: { ipAddressPools: [home, office] }
---
apiVersion: v1
kind: Service
metadata:
  name: several
  annotations:
    metallb.io/addresses: "3"
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: mail
  namespace: metallb-system
  annotations:
    metallb.io/allow-egress: "true"
    metallb.io/return-via: 10.20.0.1
spec: { addresses: [10.20.0.32/28] }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: mail
  namespace: metallb-system
  annotations:
    metallb.io/as-path-prepend: "2"
    metallb.io/med: "50"
    metallb.io/weight-by-endpoints: "true"
spec: { ipAddressPools: [mail] }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: edge
  namespace: metallb-system
  annotations:
    metallb.io/accept-routes: 10.0.0.0/8 le 24
    metallb.io/accept-routes-limit: "100"
spec: { myASN: 64500, peerASN: 64502, peerAddress: 10.20.0.1 }
---
apiVersion: v1
kind: Service
metadata:
  name: mail
  annotations:
    metallb.io/egress: "true"
    metallb.io/egress-to: 192.0.2.0/24
    metallb.io/serve-from: all-nodes
    metallb.io/delivery-check: "false"
spec: { type: LoadBalancer, loadBalancerIP: 10.20.0.33, selector: { app: mail }, ports: [{ port: 25 }] }
---
apiVersion: v1
kind: Service
metadata:
  name: printer
  annotations:
    metallb.io/address-pool: office
    metallb.io/dhcp-host-name: printer
    metallb.io/accept-outage: "true"
    metallb.io/ignore-findings: announce.no-endpoints
    metallb.io/probe: now
spec: { type: LoadBalancer, selector: { app: printer }, ports: [{ port: 631 }] }
