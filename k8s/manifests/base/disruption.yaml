# A drain may evict every controller, because announcements do not depend on them. A stricter budget would block the drain of the last
# node that can run one. Without this object, kubectl apply would leave the stricter budget of an older release in the cluster.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: controller
  namespace: metallb-system
  labels: { app: metallb, component: controller }
spec:
  maxUnavailable: 100%
  selector:
    matchLabels: { app: metallb, component: controller }
