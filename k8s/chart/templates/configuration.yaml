{{- /*
Helm refuses objects whose kinds the same release defines, so a Job applies them. Without the value there is no Job: an
upgrade that forgets it deletes no pool.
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
{{- /* Pools come last: a Service that gets an address is then announced at once. */}}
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
{{- with include "metallb.wrongObjects" (dict "root" . "given" $given) }}{{ fail . }}{{ end }}
{{- $name := printf "%s-configuration" (include "metallb.fullname" . | trunc 40 | trimSuffix "-") }}
{{- $pod := include "metallb.configurationPod" (dict "root" . "name" $name) }}
{{- $metadata := dict "name" $name "namespace" .Release.Namespace "labels" (include "metallb.labels" . | fromYaml) }}
{{- /* A hash must not help to guess a password. */}}
{{- $public := regexReplaceAll `"password":"(\\.|[^"])*"` (toJson $objects) "" }}
{{- $revision := print $public ($given.removeInUse | default false) | sha256sum | trunc 16 }}
# The Job adds its result, which "metallb status" reports. It is no hook, so Argo CD syncs when the revision changes.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- merge (dict "name" "metallb-chart-status") $metadata | toYaml | nindent 2 }}
data:
  wanted: {{ quote $revision }}
---
# It is no hook, so Argo CD also syncs when only a BGP password changes.
apiVersion: v1
kind: Secret
metadata:
  {{- toYaml $metadata | nindent 2 }}
stringData:
  METALLB_OBJECTS: {{ toJson $objects | quote }}
  METALLB_REVISION: {{ quote $revision }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- toYaml $metadata | nindent 2 }}
---
{{- if .Values.rbac.create }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, bgppeers, bfdprofiles, communities]
    verbs: [list, create, patch, delete]
  - { apiGroups: [""], resources: [configmaps], resourceNames: [metallb-chart-status], verbs: [patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- omit $metadata "namespace" | toYaml | nindent 2 }}
rules:
  # To find out which addresses are in use.
  - { apiGroups: [""], resources: [services], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- omit $metadata "namespace" | toYaml | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }} }
---
{{- end }}
{{- if .Values.networkpolicies.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- toYaml $metadata | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "metallb.selectorLabels" . | nindent 6 }}
      app.kubernetes.io/component: configuration
  policyTypes: [Ingress, Egress]
  egress:
    - ports:
        {{- range list 443 (int .Values.networkpolicies.apiPort) 16443 | uniq }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
---
{{- end }}
{{- /* A Job cannot be changed, so other values need another name. */}}
{{- $hash := print $pod $public | sha256sum | trunc 8 }}
{{- /* Helm runs hooks when all Services of the release have their addresses, so the console's needs a Job that is none. */}}
{{- $needsAddress := eq (dig "service" "type" "" (.Values.console | default (dict))) "LoadBalancer" }}
{{- range $isHook := $needsAddress | ternary (list true false) (list true) }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $isHook | ternary $hash (trunc 7 $hash) }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" $ | nindent 4 }}
    app.kubernetes.io/component: configuration
  annotations:
    {{- if $isHook }}
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
    # Argo CD would run Helm's hook only when everything is healthy, and an Ingress may need an address from the first pool for that.
    argocd.argoproj.io/hook: Sync
    {{- else }}
    # Argo CD runs the hook early enough, and would report this Job as out of sync once its name has changed.
    argocd.argoproj.io/hook: Skip
    {{- end }}
spec:
  backoffLimit: 0
  {{- if $isHook }}
  ttlSecondsAfterFinished: 300
  {{- end }}
  template:
    {{- $pod | nindent 4 }}
---
{{- end }}
{{- end }}

{{- /* It runs where the controller may run. */ -}}
{{- define "metallb.configurationPod" -}}
{{- $controller := .root.Values.controller -}}
{{- $image := dict "root" .root "image" $controller.image -}}
metadata:
  labels:
    {{- include "metallb.selectorLabels" .root | nindent 4 }}
    app.kubernetes.io/component: configuration
    # A sidecar would keep the Job from ending.
    sidecar.istio.io/inject: "false"
  annotations:
    linkerd.io/inject: disabled
spec:
  restartPolicy: Never
  serviceAccountName: {{ .name }}
  nodeSelector:
    {{- include "metallb.over" (list $controller.nodeSelector (dict "kubernetes.io/os" "linux")) | nindent 4 }}
  {{- $copied := pick $controller "tolerations" "priorityClassName" "runtimeClassName" "securityContext" }}
  {{- $_ := set $copied "imagePullSecrets" .root.Values.imagePullSecrets }}
  {{- $_ = set $copied "affinity" (pick ($controller.affinity | default (dict)) "nodeAffinity") }}
  {{- range $key, $value := $copied }}
  {{- if $value }}
  {{ $key }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  containers:
    - name: configuration
      image: {{ include "metallb.image" $image | quote }}
      imagePullPolicy: {{ include "metallb.pullPolicy" $image }}
      command: [{{ $controller.command | default "/usr/bin/metallb" | quote }}, chart-job]
      env:
        - name: METALLB_NAMESPACE
          value: {{ .root.Release.Namespace | quote }}
        - name: METALLB_REMOVE_IN_USE
          value: {{ .root.Values.configuration.removeInUse | default false | quote }}
        - name: METALLB_OBJECTS
          valueFrom:
            secretKeyRef: { name: {{ .name }}, key: METALLB_OBJECTS }
        - name: METALLB_REVISION
          valueFrom:
            secretKeyRef: { name: {{ .name }}, key: METALLB_REVISION }
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: FallbackToLogsOnError
      {{- with $controller.resources }}
      resources:
        {{- include "metallb.resources" . | nindent 8 }}
      {{- end }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
{{- end -}}
