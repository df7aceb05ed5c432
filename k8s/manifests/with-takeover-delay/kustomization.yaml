# kubectl apply -k k8s/manifests/with-takeover-delay. Without NET_ADMIN: a silent node keeps its addresses for 5 s, as in MetalLB,
# so that a short fault cuts no connection (docs/connections.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../native
patches:
  - target: { kind: DaemonSet, name: speaker }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: METALLB_TAKEOVER_DELAY, value: 5s }
