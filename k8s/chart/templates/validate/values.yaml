{{- /*
Stops the rendering, and names all values that cannot work or would silently lose something. Helm renders deeper folders
first, in reverse alphabetical order, so this comes before any template that could fail on these values.
*/ -}}
{{- if not (or (hasKey .Values.speaker "wanConfig") (hasKey .Values.controller "podDisruptionBudget")) -}}
{{- fail "--reuse-values keeps the defaults of MetalLB's chart, its image among them. Use --reset-then-reuse-values, or -f with the output of \"helm get values -o yaml\"." -}}
{{- end -}}

{{- define "metallb.refusals" -}}
{{- $prometheus := .Values.prometheus -}}
{{- if or .Values.configInline .Values.existingConfigMap }}
configInline and existingConfigMap: since MetalLB 0.13 the configuration consists of custom resources. Convert yours with "metallb convert", apply the result, and remove this value.
{{- end }}
{{- if and $prometheus.podMonitor.enabled $prometheus.serviceMonitor.enabled }}
prometheus.podMonitor.enabled and prometheus.serviceMonitor.enabled: Prometheus would scrape everything twice. Enable one of them.
{{- end }}
{{- if and $prometheus.rbacPrometheus (or $prometheus.podMonitor.enabled $prometheus.serviceMonitor.enabled) (not (and $prometheus.serviceAccount $prometheus.namespace)) }}
prometheus.rbacPrometheus with a monitor needs prometheus.serviceAccount and prometheus.namespace: the account that gets the rights. Set both, or set prometheus.rbacPrometheus to false.
{{- end }}
{{- if and .Values.speaker.nodeSelector (not .Values.speaker.memberlist.enabled) }}
speaker.memberlist.enabled is false while speaker.nodeSelector is set: without memberlist an address may go to a node that has no speaker. Enable memberlist or remove the selector.
{{- end }}
{{- if and .Values.speaker.enabled (.Values.speaker.securityContext | default (dict)).runAsNonRoot }}
speaker.securityContext.runAsNonRoot: the speaker runs as root, because Kubernetes gives capabilities to root alone. Remove the value.
{{- end }}
{{- if and (dig "history" "persistence" "enabled" false .Values.controller) (ne (int (default 1 .Values.controller.replicas)) 1) }}
controller.history.persistence.enabled takes one replica: the volume can be mounted by one Pod only. Remove controller.replicas, or turn persistence off. profile=recommended adds a second controller without the volume.
{{- end }}
{{- if (.Values.frrk8s | default (dict)).external }}
frrk8s.external: frr-k8s would keep its sessions with your routers beside those of the speakers. Remove this value, and follow "From frr-k8s mode" in docs/migration.md.
{{- end }}
{{- $console := .Values.console | default (dict) }}
{{- range $key := list "ingress" "httpRoute" }}
{{- if and (dig $key "enabled" false $console) (not (and $console.url (dig "service" "enabled" true $console))) }}
console.{{ $key }}.enabled needs console.service.enabled, and console.url for its host and path, such as https://metallb.example.net.
{{- end }}
{{- end }}
{{- if and (dig "httpRoute" "enabled" false $console) (not $console.httpRoute.parentRefs) }}
console.httpRoute.enabled needs console.httpRoute.parentRefs: the Gateways, such as [{name: internal, namespace: gateways}].
{{- end }}
{{- $minVersion := .Values.tls.minVersion | default .Values.controller.tlsMinVersion }}
{{- if and $minVersion (not (has $minVersion (list "VersionTLS12" "VersionTLS13"))) }}
controller.tlsMinVersion is {{ quote $minVersion }}. Allowed are VersionTLS12 and VersionTLS13.
{{- end }}
{{- if and .Values.tls.cipherSuites (ne .Values.tls.minVersion "VersionTLS12") }}
tls.cipherSuites chooses among suites of TLS 1.2. Set tls.minVersion to VersionTLS12, or remove the suites.
{{- else if and .Values.controller.tlsCipherSuites (eq $minVersion "VersionTLS13") }}
controller.tlsCipherSuites chooses among suites of TLS 1.2, but the minimum version is VersionTLS13. Remove one of the two values.
{{- end }}
{{- range $part := list "controller" "speaker" }}
{{- with index $.Values $part }}
{{- if regexMatch "metallb/(controller|speaker)" (include "metallb.repository" .) }}
{{ $part }}.image.repository is {{ quote .image.repository }}, MetalLB's own image, which does not know this chart's flags. Set an image of metallb-ts, or remove the value.
{{- end }}
{{- if regexMatch `^v0\.1[3-6]\.` (.image.tag | default "") }}
{{ $part }}.image.tag is {{ quote .image.tag }}, a version of MetalLB. Set a tag of metallb-ts, or remove the value.
{{- end }}
{{- if has .command (list "/controller" "/speaker") }}
{{ $part }}.command is {{ quote .command }}, a program of MetalLB's own image. Remove the value.
{{- end }}
{{- if ne (int .livenessProbe.port) (int .readinessProbe.port) }}
{{ $part }}.livenessProbe.port and {{ $part }}.readinessProbe.port differ: both probes use one port. Set the same number.
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- with include "metallb.refusals" . -}}
{{- fail . -}}
{{- end -}}
