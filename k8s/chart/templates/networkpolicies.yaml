{{- if .Values.networkpolicies.enabled }}
{{- if .Values.networkpolicies.defaultDeny }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "metallb.fullname" . }}-default-deny
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
{{- end }}
{{- if .Values.controller.enabled }}
# Incoming: browsers, Prometheus, the API server, kubelets. Outgoing: the API server, speakers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "metallb.fullname" . }}-controller
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
spec:
  podSelector:
    matchLabels:
      {{- include "metallb.selectorLabels" . | nindent 6 }}
      {{ include "metallb.everyPod" (dict "root" . "component" "controller") }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - { port: 7472, protocol: TCP }
        - { port: 7480, protocol: TCP }
        {{- with include "metallb.httpsPort" . }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
        - { port: 9443, protocol: TCP }
        - { port: {{ .Values.controller.livenessProbe.port | int }}, protocol: TCP }
  egress:
    - ports:
        {{- if (.Values.notifications | default dict).secretName }}
        # The name of the webhook for notifications.
        - { port: 53, protocol: UDP }
        - { port: 53, protocol: TCP }
        {{- end }}
        {{- range list 443 (int .Values.networkpolicies.apiPort) 16443 | uniq }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
        - { port: 7472, protocol: TCP }
{{- end }}
{{- end }}
