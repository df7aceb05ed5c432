# kubectl apply -k k8s/manifests/with-takeover-delay. The default settings with a fixed failover delay. To choose another delay,
# copy this overlay and change the value (docs/connections.md).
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
