{{- /* After --reuse-values, keys that an earlier release lacks are missing. */}}
{{- $console := .Values.console | default (dict) }}
{{- if and .Values.controller.enabled (dig "service" "enabled" true $console) }}
{{- $name := printf "%s-console" (include "metallb.fullname" . | trunc 55 | trimSuffix "-") }}
{{- $scheme := ternary "https" "http" (not (empty .Values.tls.consoleTLSSecret)) }}
{{- $port := ternary 443 80 (eq $scheme "https") }}
{{- $url := urlParse ($console.url | default "") }}
{{- $path := $url.path | trimSuffix "/" | default "/" }}
apiVersion: v1
kind: Service
metadata:
  {{- include "metallb.consoleMetadata" (dict "root" $ "name" $name "values" $console.service) | nindent 2 }}
spec:
  type: {{ dig "service" "type" "ClusterIP" $console }}
  selector:
    {{- include "metallb.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: controller
  ports:
    - { name: {{ $scheme }}, port: {{ $port }}, targetPort: console, appProtocol: {{ $scheme }}, protocol: TCP }
{{- if dig "ingress" "enabled" false $console }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "metallb.consoleMetadata" (dict "root" $ "name" $name "values" $console.ingress) | nindent 2 }}
spec:
  {{- with $console.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if eq $url.scheme "https" }}
  tls:
    - hosts: [{{ quote $url.hostname }}]
      {{- with $console.ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  {{- end }}
  rules:
    - host: {{ quote $url.hostname }}
      http:
        paths:
          - path: {{ quote $path }}
            pathType: Prefix
            backend:
              service: { name: {{ $name }}, port: { number: {{ $port }} } }
{{- end }}
{{- if dig "httpRoute" "enabled" false $console }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- include "metallb.consoleMetadata" (dict "root" $ "name" $name "values" $console.httpRoute) | nindent 2 }}
spec:
  parentRefs:
    {{- include "metallb.eachOver" (list $console.httpRoute.parentRefs (dict "group" "gateway.networking.k8s.io" "kind" "Gateway")) | nindent 4 }}
  hostnames: [{{ quote $url.hostname }}]
  rules:
    - matches:
        - path: { type: PathPrefix, value: {{ quote $path }} }
      {{- with $console.httpRoute.filters }}
      filters:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      # The event stream stays open.
      timeouts: { request: 0s }
      backendRefs:
        - { group: "", kind: Service, name: {{ $name }}, port: {{ $port }}, weight: 1 }
{{- end }}
{{- end }}

{{- /* The component is not "controller", whose Services a ServiceMonitor selects. */}}
{{- define "metallb.consoleMetadata" -}}
name: {{ .name }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "metallb.labels" .root | nindent 2 }}
  app.kubernetes.io/component: console
{{- with (.values | default (dict)).annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
