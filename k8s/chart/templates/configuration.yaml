{{- /*
Helm refuses objects whose kinds the same release defines, so the chart lists them in a Secret, and the controller applies them
(controller/helm_values). Without the value there is no Secret: an upgrade that forgets it deletes no pool.
*/ -}}
{{- if kindIs "map" .Values.configuration }}
{{- $given := deepCopy .Values.configuration }}
{{- with $given.layer2Addresses }}
{{- $pool := dict "addresses" (kindIs "string" . | ternary (list .) .) }}
{{- $advertisement := dict "ipAddressPools" (list "first-pool") }}
{{- $given = mergeOverwrite (dict "ipAddressPools" (dict "first-pool" $pool) "l2Advertisements" (dict "first-pool" $advertisement)) $given }}
{{- end }}
{{- $objects := list }}
{{- $owner := dict "meta.helm.sh/release-name" .Release.Name "meta.helm.sh/release-namespace" .Release.Namespace }}
{{- range $row := list
  (list "communities" "v1beta1" "Community")
  (list "bfdProfiles" "v1beta1" "BFDProfile")
  (list "bgpPeers" "v1beta2" "BGPPeer")
  (list "bgpAdvertisements" "v1beta1" "BGPAdvertisement")
  (list "l2Advertisements" "v1beta1" "L2Advertisement")
  (list "ipAddressPools" "v1beta1" "IPAddressPool") }}
{{- range $name, $fields := get $given (first $row) | default (dict) }}
{{- if kindIs "map" $fields }}
{{- $metadata := dict "name" $name "labels" ($fields.labels | default (dict)) "annotations" (merge (dict) $owner ($fields.annotations | default (dict))) }}
{{- $objects = append $objects (dict "apiVersion" (print "metallb.io/" (index $row 1)) "kind" (last $row) "metadata" $metadata "spec" (omit $fields "labels" "annotations")) }}
{{- end }}
{{- end }}
{{- end }}
{{- with include "metallb.wrongObjects" $given }}{{ fail . }}{{ end }}
{{- if or (not .Values.controller.enabled) (eq (.Values.controller.webhookMode | default "") "onlywebhook") }}
{{- fail "configuration: only a running controller applies this value. Enable the controller, or remove the value." }}
{{- end }}
# It is a Secret, because a BGPPeer can have a password.
apiVersion: v1
kind: Secret
metadata:
  name: metallb-values
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    chart.metallb.io/values: "true"
stringData:
  objects: {{ toJson $objects | quote }}
  removeInUse: {{ $given.removeInUse | default false | quote }}
{{- if .Values.rbac.create }}
{{- $name := printf "%s-configuration" (include "metallb.fullname" . | trunc 40 | trimSuffix "-") }}
{{- $metadata := dict "name" $name "namespace" .Release.Namespace "labels" (include "metallb.labels" . | fromYaml) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, bgppeers, bfdprofiles, communities]
    verbs: [create, delete]
  - { apiGroups: [""], resources: [secrets], resourceNames: [metallb-values], verbs: [list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - kind: ServiceAccount
    name: {{ include "metallb.controller.serviceAccountName" . }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- end }}
