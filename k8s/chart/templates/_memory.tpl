{{- /* A warning for each memory limit below the recommended one, which core/cluster/memory.ts has. */ -}}
{{- define "metallb.lowLimits" -}}
{{- range $part, $recommended := dict "controller" "192Mi" "speaker" "256Mi" }}
{{- $values := index $.Values $part }}
{{- $limit := (($values.resources).limits).memory | default 0 }}
{{- $bytes := include "metallb.number" $limit | float64 }}
{{- if and $values.enabled $bytes (lt $bytes (include "metallb.number" $recommended | float64)) }}

WARNING: {{ $part }}.resources.limits.memory is {{ $limit }}, so a {{ $part }} can stall or be killed when a node fails. Set at least {{ $recommended }},
which holds its data and its code for up to 100 Services.
{{- end }}
{{- end }}
{{- end -}}
