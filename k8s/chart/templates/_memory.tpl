{{- /* A warning for each memory limit below the measured minimum, which core/cluster/memory.ts has. */ -}}
{{- define "metallb.lowLimits" -}}
{{- $hasNetAdmin := include "metallb.isOn" (list $ .Values.speaker.netAdmin) -}}
{{- range $part, $minimum := dict "controller" "64Mi" "speaker" (empty $hasNetAdmin | ternary "80Mi" "100Mi") }}
{{- $values := index $.Values $part }}
{{- $limit := (($values.resources).limits).memory | default 0 }}
{{- $bytes := include "metallb.number" $limit | float64 }}
{{- if and $values.enabled $bytes (lt $bytes (include "metallb.number" $minimum | float64)) }}

WARNING: {{ $part }}.resources.limits.memory is {{ $limit }}, so a {{ $part }} can be killed when a node fails. Set at least {{ $minimum }},
the minimum for up to 100 Services.
{{- end }}
{{- end }}
{{- end -}}
