# Address pools in every form. An address may be in one pool only.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: lan
  namespace: metallb-system
  labels:
    network: lan
spec:
  addresses:
    # From the first to the last address, both included.
    - 192.168.10.10-192.168.10.99
    # The same as a CIDR. Its first and last address are allocated, too, unless avoidBuggyIPs is true.
    - 192.168.11.0/24
---
# Old devices drop traffic of addresses that end in .0 or .255: this pool never allocates them.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: careful
  namespace: metallb-system
  labels:
    network: storage
spec:
  addresses:
    - 192.168.12.0/24
  avoidBuggyIPs: true
---
# Both families: a dual-stack Service gets one address of each.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: dual-stack
  namespace: metallb-system
  labels:
    network: lan
spec:
  addresses:
    - 192.168.13.0/25
    - fd00:10:13::/112
    - fd00:10:14::1-fd00:10:14::ff
---
# Scarce addresses: only for Services that request this pool, or one of its addresses.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: expensive
  namespace: metallb-system
  labels:
    network: internet
spec:
  addresses:
    - 203.0.113.4/30
  autoAssign: false
---
# For the Services of a team. Of several matching pools, the one with the lowest priority is used first; 0, or none, is last.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: team-a
  namespace: metallb-system
  labels:
    network: internet
spec:
  addresses:
    - 203.0.113.64/27
  serviceAllocation:
    priority: 50
    namespaces:
      - team-a
    namespaceSelectors:
      - matchLabels:
          owner: team-a
    serviceSelectors:
      - matchExpressions:
          - key: exposure
            operator: In
            values: [internet, partners]
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: anycast
  namespace: metallb-system
  labels:
    network: internet
spec:
  addresses:
    - 198.51.100.0/24
    - 2001:db8:100::/64
  autoAssign: false
