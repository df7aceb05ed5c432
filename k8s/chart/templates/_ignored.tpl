{{- /* Values without an effect, one a line with the reason. */ -}}
{{- define "metallb.ignored" -}}
{{- $frr := "the speaker has its own BGP engine" -}}
{{- $speaker := .Values.speaker -}}
{{- if $speaker.frr }}{{ if $speaker.frr.enabled }}
  speaker.frr: {{ $frr }}
{{- end }}{{ end -}}
{{- range $key := list "reloader" "frrMetrics" "initContainers" }}
{{- if hasKey $speaker $key }}
  speaker.{{ $key }}: {{ $frr }}
{{- end }}
{{- end }}
{{- range $part := list "controller" "speaker" }}
{{- $values := index $.Values $part }}
{{- if ne $values.image.repository (include "metallb.repository" $values) }}
  {{ $part }}.image.repository: it is MetalLB's default; the image comes from {{ include "metallb.repository" $values }}
{{- end }}
{{- end }}
{{- if and $speaker.gratuitousRefresh (include "metallb.integer" $speaker.gratuitousARPInterval) }}
  speaker.gratuitousRefresh: speaker.gratuitousARPInterval replaces it
{{- end }}
{{- if $speaker.bgpDebounceTimeout }}
  speaker.bgpDebounceTimeout: changes of routes are sent at once
{{- end }}
{{- if .Values.frrk8s }}{{ if .Values.frrk8s.enabled }}
  frrk8s: {{ $frr }}
{{- end }}{{ end }}
{{- if hasKey .Values "frr-k8s" }}
  frr-k8s: {{ $frr }}
{{- end }}
{{- if .Values.prometheus.rbacProxy }}
  prometheus.rbacProxy: set prometheus.metricsPort for metrics over HTTPS
{{- end }}
{{- range $key := list "controllerMetricsTLSSecret" "speakerMetricsTLSSecret" }}
{{- if and (index $.Values.prometheus $key) (not (include "metallb.httpsPort" $)) }}
  prometheus.{{ $key }}: set prometheus.metricsPort for metrics over HTTPS
{{- end }}
{{- end }}
{{- if hasKey .Values "psp" }}
  psp: removed in Kubernetes 1.25
{{- end }}
{{- range $kind, $objects := .Values.configuration }}
{{- range $name, $fields := kindIs "map" $objects | ternary $objects (dict) }}
{{- if not (kindIs "map" $fields) }}
  configuration.{{ $kind }}.{{ $name }}: null leaves the object out; write {} for one without fields
{{- end }}
{{- end }}
{{- end }}
{{- /* A parent chart may set these three. */ -}}
{{- $known := include "metallb.keys" . | splitList " " -}}
{{- range $key, $_ := .Values }}
{{- if not (or (has $key $known) (has $key (list "frrk8s" "frr-k8s" "psp")) (has $key (list "global" "enabled" "tags"))) }}
  {{ $key }}: no such key
{{- end }}
{{- end }}
{{- end -}}
