{{- /* Generated from k8s/manifests/base/console_roles.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if and .Values.rbac.create .Values.controller.enabled }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "metallb.fullname" . }}-console-viewer
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
rules:
  # The right to list Services opens the console. The others are for the cluster check and the support bundle.
  - apiGroups: [""]
    resources: [services, nodes]
    verbs: [get, list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [kube-proxy, metallb-history, metallb-history-older, metallb-incidents, metallb-safe-mode]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [metallb-addresses]
    verbs: [list]
  # Without BGPPeers, which can hold passwords.
  - apiGroups: [metallb.io]
    resources:
      - ipaddresspools
      - l2advertisements
      - bgpadvertisements
      - bfdprofiles
      - communities
      - configurationstates
      - servicel2statuses
      - servicebgpstatuses
      - bgpsessionstates
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "metallb.fullname" . }}-console-admin
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
rules:
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, bgppeers, bfdprofiles, communities]
    verbs: [get, list, create, patch, delete]
  # To move, pin and test addresses.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, create, patch, delete]
  # To drain a node.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, patch]
  # To enter and leave safe mode. The console creates the ConfigMap with a server-side apply, which needs create and patch.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [metallb-safe-mode]
    verbs: [get, create, patch, delete]
  # For the cluster check and the support bundle.
  - apiGroups: [metallb.io]
    resources: [configurationstates, servicel2statuses, servicebgpstatuses, bgpsessionstates]
    verbs: [get, list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [kube-proxy, metallb-history, metallb-history-older, metallb-incidents]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [metallb-addresses]
    verbs: [list]
{{- end }}
