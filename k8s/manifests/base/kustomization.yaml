apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - ../../crds
  - rbac.yaml
  - console_roles.yaml
  - webhook.yaml
  - excludel2.yaml
  - controller.yaml
  - console.yaml
  - speaker.yaml
  - disruption.yaml
