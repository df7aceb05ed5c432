apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-mark-dead-pods
  labels: { app: metallb }
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # During a rollout, a DaemonSet would delete a marked Pod.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [list]
  # A kubelet that renews its Lease lives.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-mark-dead-pods
  labels: { app: metallb }
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-mark-dead-pods
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
