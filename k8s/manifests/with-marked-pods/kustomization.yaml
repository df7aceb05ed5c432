# kubectl apply -k k8s/manifests/with-marked-pods. Two controllers mark a dead node's Pods as not ready
# (docs/dead_nodes.md).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../native
components:
  - ../marked-pods
