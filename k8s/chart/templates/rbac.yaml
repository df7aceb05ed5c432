{{- /* Generated from k8s/manifests/base/rbac.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.rbac.create }}
{{- if .Values.controller.enabled }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "{{ include "metallb.fullname" . }}:controller"
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
rules:
  - apiGroups: [""]
    resources: [services, namespaces, nodes]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [services/status]
    verbs: [patch]
  # Written for users, read for the console.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch, list, watch]
  # To check who may use the console and read metrics.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  # To write the caBundle of the webhooks.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [metallb-webhook-configuration]
    verbs: [list, watch, patch]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [bgppeers.metallb.io]
    verbs: [list, watch, patch]
  # To find out whether an object was deleted alone or together with its kind.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [ipaddresspools.metallb.io]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "metallb.fullname" . }}-controller
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
rules:
  - apiGroups: [metallb.io]
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bgppeers
      - bfdprofiles
      - communities
      - configurationstates
    verbs: [list, watch]
  # Annotations: reserved addresses of pools, rejected changes.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, bgppeers, bfdprofiles, communities]
    verbs: [patch]
  # The condition Ready, and the counters of pools.
  - apiGroups: [metallb.io]
    resources:
      - ipaddresspools/status
      - l2advertisements/status
      - bgpadvertisements/status
      - bgppeers/status
      - bfdprofiles/status
      - communities/status
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [create]
  # metallb.io/endpoints-from
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [create, patch, delete]
  # An annotation with the speakers' reports, for "metallb status".
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    resourceNames: [controller]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    verbs: [patch]
  # The webhooks' certificate; "create" cannot be limited to a name.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [metallb-webhook-cert]
    verbs: [get, list, watch, patch]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  # Its own Deployment: the owner of the speakers' Secret, and the number of replicas.
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: ['{{ include "metallb.fullname" . }}-controller']
    verbs: [get]
  # Safe mode is on while this ConfigMap exists.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [metallb-safe-mode]
    verbs: [list, watch]
  # The record of who has, or had last, each address.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [metallb-addresses]
    verbs: [list, watch, create, patch]
  # The recent history, and the record of incidents.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [metallb-history, metallb-history-older, metallb-incidents]
    verbs: [get, create, patch]
  # Leader election; "create" cannot be limited to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [metallb-controller]
    verbs: [get, list, watch, patch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "{{ include "metallb.fullname" . }}:controller"
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "{{ include "metallb.fullname" . }}:controller"
subjects:
  - kind: ServiceAccount
    name: {{ include "metallb.controller.serviceAccountName" . }}
    namespace: {{ .Release.Namespace | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "metallb.fullname" . }}-controller
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "metallb.fullname" . }}-controller
subjects:
  - kind: ServiceAccount
    name: {{ include "metallb.controller.serviceAccountName" . }}
    namespace: {{ .Release.Namespace | quote }}
---
{{- end }}
{{- if .Values.speaker.enabled }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "{{ include "metallb.fullname" . }}:speaker"
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: speaker
rules:
  - apiGroups: [""]
    resources: [services, nodes]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # To find out whether an object was deleted alone or together with its kind.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames:
      - ipaddresspools.metallb.io
      - l2advertisements.metallb.io
      - bgpadvertisements.metallb.io
      - bgppeers.metallb.io
      - bfdprofiles.metallb.io
      - communities.metallb.io
    verbs: [get]
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "metallb.fullname" . }}-speaker
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: speaker
rules:
  - apiGroups: [metallb.io]
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bgppeers
      - bfdprofiles
      - communities
    verbs: [list, watch]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [create, list, watch]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses, servicebgpstatuses, bgpsessionstates]
    verbs: [create, delete, list, watch]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses/status, servicebgpstatuses/status, bgpsessionstates/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  # A stopping speaker leaves its routes in the routers only if a DaemonSet will replace it.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [list]
  # Safe mode is on while this ConfigMap exists.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [metallb-safe-mode]
    verbs: [list, watch]
  # Passwords of BGPPeers.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "{{ include "metallb.fullname" . }}:speaker"
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: speaker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "{{ include "metallb.fullname" . }}:speaker"
subjects:
  - kind: ServiceAccount
    name: {{ include "metallb.speaker.serviceAccountName" . }}
    namespace: {{ .Release.Namespace | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "metallb.fullname" . }}-speaker
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: speaker
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "metallb.fullname" . }}-speaker
subjects:
  - kind: ServiceAccount
    name: {{ include "metallb.speaker.serviceAccountName" . }}
    namespace: {{ .Release.Namespace | quote }}
---
{{- end }}
{{- end }}
