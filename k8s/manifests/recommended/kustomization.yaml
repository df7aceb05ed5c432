# kubectl apply -k k8s/manifests/recommended. NET_ADMIN for the speakers, and two controllers that mark a dead node's Pods
# (docs/dead_nodes.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../with-net-admin
components:
  - ../marked-pods
patches:
  - target: { kind: DaemonSet, name: speaker }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: METALLB_DRAIN_ON_CORDON, value: "true" }
