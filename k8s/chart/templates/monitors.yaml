{{- $root := . }}
{{- $https := include "metallb.httpsPort" . }}
{{- $isPod := .Values.prometheus.podMonitor.enabled }}
{{- $isService := .Values.prometheus.serviceMonitor.enabled }}
{{- $monitor := ternary .Values.prometheus.podMonitor .Values.prometheus.serviceMonitor $isPod }}
{{- if or $isPod $isService }}
{{- range $component := list "controller" "speaker" }}
{{- if (index $root.Values $component).enabled }}
{{- $own := ternary $monitor (index $monitor $component | default $monitor) $isPod }}
{{- $everyPod := include "metallb.everyPod" (dict "root" $root "component" $component) }}
apiVersion: monitoring.coreos.com/v1
kind: {{ ternary "PodMonitor" "ServiceMonitor" $isPod }}
metadata:
  name: {{ include "metallb.fullname" $root }}-{{ $component }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ $component }}
    {{- with $own.additionalLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $own.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with ternary $own.jobLabel $monitor.jobLabel (hasKey $own "jobLabel") }}
  jobLabel: {{ . | quote }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "metallb.selectorLabels" $root | nindent 6 }}
      {{ ternary $everyPod (print "app.kubernetes.io/component: " $component) $isPod }}
  namespaceSelector:
    matchNames: [{{ $root.Release.Namespace | quote }}]
  {{ ternary "podMetricsEndpoints" "endpoints" $isPod }}:
    - port: {{ ternary "metricshttps" "monitoring" (ne $https "") }}
      path: /metrics
      # Keeps the labels namespace and service of our series.
      honorLabels: true
      {{- with $monitor.interval }}
      interval: {{ . }}
      {{- end }}
      {{- if $https }}
      scheme: https
      {{- if $isPod }}
      authorization:
        credentials: { name: {{ include "metallb.fullname" $root }}-metrics-token, key: token }
      {{- else }}
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      {{- end }}
      {{- with $own.tlsConfig }}
      tlsConfig:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- with $monitor.metricRelabelings }}
      metricRelabelings:
        {{- include "metallb.eachOver" (list . (dict "action" "replace")) | nindent 8 }}
      {{- end }}
      {{- with $monitor.relabelings }}
      relabelings:
        {{- include "metallb.eachOver" (list . (dict "action" "replace")) | nindent 8 }}
      {{- end }}
---
{{- if $isService }}
# The ServiceMonitor finds the Pods through it. The name of a Service has at most 63 characters.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "metallb.fullname" $root | trunc (sub 46 (len $component) | int) | trimSuffix "-" }}-{{ $component }}-monitor-service
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ $component }}
spec:
  clusterIP: None
  selector:
    {{- include "metallb.selectorLabels" $root | nindent 4 }}
    {{ $everyPod }}
  ports:
    {{- if $https }}
    - { name: metricshttps, port: {{ $https }}, targetPort: metricshttps, protocol: TCP }
    {{- else }}
    - { name: monitoring, port: 7472, targetPort: monitoring, protocol: TCP }
    {{- end }}
---
{{- end }}
{{- end }}
{{- end }}
{{- if $https }}
# Read access to /metrics for Prometheus, or for the account whose token the PodMonitor uses.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "{{ include "metallb.fullname" . }}:metrics-reader"
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
{{- if $isPod }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "metallb.fullname" . }}-metrics-reader
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "metallb.fullname" . }}-metrics-token
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: {{ include "metallb.fullname" . }}-metrics-reader
type: kubernetes.io/service-account-token
---
{{- end }}
{{- if or $isPod .Values.prometheus.rbacPrometheus }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "{{ include "metallb.fullname" . }}:metrics-reader"
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "{{ include "metallb.fullname" . }}:metrics-reader"
subjects:
  {{- if $isPod }}
  - kind: ServiceAccount
    name: {{ include "metallb.fullname" . }}-metrics-reader
    namespace: {{ .Release.Namespace | quote }}
  {{- else }}
  - kind: ServiceAccount
    name: {{ .Values.prometheus.serviceAccount }}
    namespace: {{ .Values.prometheus.namespace }}
  {{- end }}
---
{{- end }}
{{- end }}
{{- if .Values.prometheus.rbacPrometheus }}
# Lets Prometheus find its targets in this namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "metallb.fullname" . }}-prometheus
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods, services, endpoints]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "metallb.fullname" . }}-prometheus
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "metallb.fullname" . }}-prometheus
subjects:
  - kind: ServiceAccount
    name: {{ .Values.prometheus.serviceAccount }}
    namespace: {{ .Values.prometheus.namespace }}
{{- end }}
{{- end }}
