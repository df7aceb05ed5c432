# Lets a drain evict a controller that is not ready. The base must install on Kubernetes 1.25, which rejects this field.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: controller
  namespace: metallb-system
spec:
  unhealthyPodEvictionPolicy: AlwaysAllow
