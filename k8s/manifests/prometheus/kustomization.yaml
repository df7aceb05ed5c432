# The alerting rules and Prometheus's permissions, without monitors (docs/monitoring.md). Both Prometheus overlays include it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - discovery.yaml
  - ../../monitoring
