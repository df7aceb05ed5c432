# Each Service can get only one address, so the order of allocation does not matter.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: lan
  namespace: metallb-system
  annotations:
    metallb.io/reservations: default/reserved=192.168.1.249
spec: { addresses: [192.168.1.240-192.168.1.250, 192.168.1.100/32] }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: routed
  namespace: metallb-system
  annotations:
    metallb.io/exclude-addresses: 203.0.113.0-203.0.113.4
spec: { addresses: [203.0.113.0/28], autoAssign: false }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: lan
  namespace: metallb-system
spec: { ipAddressPools: [lan] }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: routed
  namespace: metallb-system
spec: { ipAddressPools: [routed] }
---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata:
  name: default
  namespace: metallb-system
spec: { receiveInterval: 300 }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: router
  namespace: metallb-system
spec: { myASN: 64500, peerASN: 64501, peerAddress: 192.168.1.1, bfdProfile: default }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web, labels: { kubernetes.io/service-name: web } }
addressType: IPv4
endpoints:
  - addresses: [10.244.0.200]
    nodeName: node1
    conditions: { ready: true }
    targetRef: { kind: Pod, name: web }
ports: [{ port: 80 }]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: routed, labels: { kubernetes.io/service-name: routed } }
addressType: IPv4
endpoints:
  - addresses: [10.244.0.200]
    nodeName: node1
    conditions: { ready: true }
    targetRef: { kind: Pod, name: web }
ports: [{ port: 80 }]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: conflict, labels: { kubernetes.io/service-name: conflict } }
addressType: IPv4
endpoints:
  - addresses: [10.244.0.200]
    nodeName: node1
    conditions: { ready: true }
    targetRef: { kind: Pod, name: web }
ports: [{ port: 80 }]
---
apiVersion: v1
kind: Service
metadata:
  name: web
  annotations:
    metallb.io/loadBalancerIPs: 192.168.1.245
    metallb.io/allow-shared-ip: web
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata:
  name: former-names
  annotations:
    metallb.universe.tf/loadBalancerIPs: 192.168.1.245
    metallb.universe.tf/allow-shared-ip: web
spec: { type: LoadBalancer, ports: [{ port: 443 }] }
---
apiVersion: v1
kind: Service
metadata:
  name: routed
  annotations:
    metallb.io/address-pool: routed
    metallb.io/reserve: "true"
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata:
  name: reserved
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
---
# The sandbox's client has this address.
apiVersion: v1
kind: Service
metadata:
  name: conflict
  annotations:
    metallb.io/loadBalancerIPs: 192.168.1.100
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata:
  name: pending
  annotations:
    metallb.io/address-pool: absent
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: single-route, namespace: metallb-system }
spec: { addresses: [203.0.113.99/32], autoAssign: false }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: single-route, namespace: metallb-system }
spec: { ipAddressPools: [single-route] }
---
# Only one node has its route, so the lack of graceful restart is worth a warning.
apiVersion: v1
kind: Service
metadata:
  name: single-route
  annotations:
    metallb.io/loadBalancerIPs: 203.0.113.99
spec: { type: LoadBalancer, externalTrafficPolicy: Local, ports: [{ port: 80 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: single-route, labels: { kubernetes.io/service-name: single-route } }
addressType: IPv4
endpoints:
  - addresses: [10.244.0.200]
    nodeName: node1
    conditions: { ready: true }
    targetRef: { kind: Pod, name: web }
ports: [{ port: 80 }]
