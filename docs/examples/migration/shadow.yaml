# Our controller beside MetalLB's, looking on (docs/migration.md): it may read, and ask who looks at its pages. Its labels
# are its own, so that the webhooks' Service never chooses it.
#   kubectl apply -f docs/examples/migration/shadow.yaml
#   kubectl -n metallb-system port-forward deployment/metallb-shadow 7472
apiVersion: v1
kind: ServiceAccount
metadata:
  name: metallb-shadow
  namespace: metallb-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-shadow
rules:
  - apiGroups: [""]
    resources: [services, namespaces, nodes, events]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  # Who looks at its pages is asked of the API server; nothing is stored by that.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-shadow
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: metallb-shadow }
subjects:
  - { kind: ServiceAccount, name: metallb-shadow, namespace: metallb-system }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: metallb-shadow
  namespace: metallb-system
rules:
  - apiGroups: [metallb.io]
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bgppeers
      - bfdprofiles
      - communities
      - servicel2statuses
      - servicebgpstatuses
      - bgpsessionstates
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [metallb-addresses, metallb-safe-mode]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: metallb-shadow
  namespace: metallb-system
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: metallb-shadow }
subjects:
  - { kind: ServiceAccount, name: metallb-shadow, namespace: metallb-system }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: metallb-shadow
  namespace: metallb-system
  labels: { app: metallb-shadow }
spec:
  selector:
    matchLabels: { app: metallb-shadow }
  template:
    metadata:
      labels: { app: metallb-shadow }
    spec:
      serviceAccountName: metallb-shadow
      nodeSelector: { kubernetes.io/os: linux }
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: controller
          image: localhost/metallb-ts:0.11.0
          args: [controller, --shadow]
          env:
            - name: METALLB_POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          ports:
            - { name: monitoring, containerPort: 7472 }
            - { name: probes, containerPort: 17472 }
          readinessProbe:
            httpGet: { path: /readyz, port: probes }
            periodSeconds: 5
          resources:
            requests: { cpu: 50m, memory: 128Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
