# A second pool, outside the LAN, announced over BGP to the sandbox's router (AS 64501). Apply layer2.yaml first: its
# Deployment also serves this example.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: bgp-pool
  namespace: metallb-system
spec:
  addresses:
    - 203.0.113.10-203.0.113.20
  # Only for Services that request this pool.
  autoAssign: false
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: router
  namespace: metallb-system
spec:
  myASN: 64500
  peerASN: 64501
  peerAddress: 192.168.1.1
  # The router keeps the routes while a speaker restarts.
  enableGracefulRestart: true
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: bgp
  namespace: metallb-system
spec:
  ipAddressPools:
    - bgp-pool
---
apiVersion: v1
kind: Service
metadata:
  name: metallb-demo-bgp
  labels:
    app: metallb-demo
  annotations:
    metallb.io/address-pool: bgp-pool
spec:
  type: LoadBalancer
  selector:
    app: metallb-demo
  ports:
    - name: http
      port: 80
      targetPort: 80
      protocol: TCP
