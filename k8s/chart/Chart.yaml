apiVersion: v2
name: metallb
description: MetalLB rebuilt in TypeScript on Bun, for Kubernetes clusters that have no cloud
type: application
version: 0.11.0
appVersion: "0.11.0"
kubeVersion: ">=1.25.0-0"
sources:
  - https://metallb.io
keywords: [load-balancer, bgp, arp, ndp, bfd, bare-metal]
