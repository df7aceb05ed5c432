# Our manifests for a migration from MetalLB (docs/migration.md): a speaker is replaced when its Pod is deleted, node by
# node and by hand, and MetalLB's speakers keep their rights meanwhile.
#   kubectl apply -k docs/examples/migration -l 'component!=speaker'     # all but the speakers
#   kubectl apply -k docs/examples/migration                             # the speakers, of which none starts yet
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../k8s/manifests/recommended
  - rights.yaml
patches:
  - target: { kind: DaemonSet, name: speaker }
    patch: |
      - { op: replace, path: /spec/updateStrategy, value: { type: OnDelete } }
