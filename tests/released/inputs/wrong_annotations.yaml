apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: example
  namespace: metallb-system
  annotations:
    metallb.io/exclude-addresses: wrong
    metallb.io/reservations: wrong
    metallb.io/reuse-after: wrong
    metallb.io/quota-per-namespace: wrong
    metallb.io/on-removal: wrong
spec: { addresses: [192.168.1.0/24] }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: example
  namespace: metallb-system
  annotations:
    metallb.io/failback: wrong
    metallb.io/spread: wrong
    metallb.io/require-connected-route: wrong
    metallb.io/endpoint-delay: wrong
spec: { ipAddressPools: [example] }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: example
  namespace: metallb-system
  annotations:
    metallb.io/connection-mode: wrong
    metallb.io/ttl-security: wrong
    metallb.io/graceful-shutdown-time: wrong
    metallb.io/long-lived-stale-time: wrong
spec: { myASN: 64500, peerASN: 64501, peerAddress: 192.168.1.1, enableGracefulRestart: true }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: home
  namespace: metallb-system
  annotations:
    metallb.io/prefix-from: wr/ong
    metallb.io/prefix-grace-period: wrong
    metallb.io/external-ips: wrong
    metallb.io/ignore-load-balancer-ip: wrong
spec: { addresses: ["::f0-::ff"] }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: office
  namespace: metallb-system
  annotations:
    metallb.io/dhcp: wr/ong
spec: { addresses: [] }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: patterns
  namespace: metallb-system
  annotations:
    metallb.io/interfaces: wr/ong
spec: { ipAddressPools: [home, office] }
---
apiVersion: v1
kind: Service
metadata:
  name: several
  annotations:
    metallb.io/addresses: wrong
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: mail
  namespace: metallb-system
  annotations:
    metallb.io/allow-egress: wrong
    metallb.io/return-via: wrong
spec: { addresses: [10.20.0.32/28] }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: mail
  namespace: metallb-system
  annotations:
    metallb.io/as-path-prepend: wrong
    metallb.io/med: wrong
    metallb.io/weight-by-endpoints: wrong
spec: { ipAddressPools: [mail] }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: edge
  namespace: metallb-system
  annotations:
    metallb.io/accept-routes: wrong
    metallb.io/accept-routes-limit: wrong
spec: { myASN: 64500, peerASN: 64502, peerAddress: 10.20.0.1 }
---
apiVersion: v1
kind: Service
metadata:
  name: mail
  annotations:
    metallb.io/egress: wrong
    metallb.io/egress-to: wrong
    metallb.io/serve-from: wrong
    metallb.io/delivery-check: wrong
spec: { type: LoadBalancer, loadBalancerIP: 10.20.0.33, selector: { app: mail }, ports: [{ port: 25 }] }
