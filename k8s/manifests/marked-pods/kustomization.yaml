# The controller marks a dead node's Pods as not ready (docs/dead_nodes.md). The policy needs Kubernetes 1.30.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rights.yaml
  - policy.yaml
patches:
  - path: controller.yaml
  - path: disruption.yaml
