{{- if .Values.controller.enabled }}
{{- /* After --reuse-values, keys that an earlier release lacks are missing. */}}
{{- $history := dig "history" "persistence" (dict) .Values.controller }}
{{- $console := .Values.console | default (dict) }}
{{- $notifications := .Values.notifications | default dict }}
{{- $hasConsoleService := dig "service" "enabled" true $console }}
{{- $metricsSecret := include "metallb.metricsSecret" (dict "root" . "component" "controller") }}
{{- $hasStandby := include "metallb.hasStandby" . }}
{{- range $workload := empty $hasStandby | ternary (list "controller") (list "controller" "standby") }}
{{- $hasVolume := and $history.enabled (eq $workload "controller") }}
{{- $labelled := dict "root" $ "component" "controller" "workload" $workload }}
{{- with $ }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "metallb.fullname" . }}-{{ $workload }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.workloadLabels" $labelled | nindent 4 }}
spec:
  {{- $isPair := and (eq (include "metallb.needsTwoControllers" .) "true") (not $history.enabled) }}
  {{- with .Values.controller.replicas | default ($isPair | ternary 2 0) }}
  replicas: {{ . | int }}
  {{- end }}
  revisionHistoryLimit: {{ include "metallb.integer" .Values.controller.revisionHistoryLimit | default 3 }}
  selector:
    matchLabels:
      {{- include "metallb.selectorLabels" . | nindent 6 }}
      app.kubernetes.io/component: {{ $workload }}
  {{- if $hasVolume }}
  # The volume can be mounted by one Pod only.
  strategy: { type: Recreate }
  {{- else if .Values.controller.strategy }}
  strategy:
    {{- include "metallb.strategy" .Values.controller.strategy | nindent 4 }}
  {{- end }}
  template:
    metadata:
      labels:
        {{- include "metallb.podLabels" $labelled | nindent 8 }}
      {{- with include "metallb.podAnnotations" (dict "root" . "component" "controller") }}
      annotations:
        {{- . | nindent 8 }}
      {{- end }}
    spec:
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      serviceAccountName: {{ include "metallb.controller.serviceAccountName" . }}
      {{- with .Values.controller.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.controller.runtimeClassName }}
      runtimeClassName: {{ . }}
      {{- end }}
      terminationGracePeriodSeconds: 10
      nodeSelector:
        {{- include "metallb.over" (list .Values.controller.nodeSelector (dict "kubernetes.io/os" "linux")) | nindent 8 }}
      {{- with .Values.controller.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.controller.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- else }}
      {{- if or $isPair $hasStandby (include "metallb.marksDeadPods" .) }}
      affinity:
        {{- if eq $workload "standby" }}
        # Waits until the other controller has a node. Placed first, this Pod could take the only node that has the volume.
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/os
              labelSelector:
                matchLabels:
                  {{- include "metallb.selectorLabels" . | nindent 18 }}
                  app.kubernetes.io/component: controller
        {{- end }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "metallb.selectorLabels" . | nindent 20 }}
                    app.kubernetes.io/component: controller
      {{- end }}
      {{- end }}
      {{- with .Values.controller.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: controller
          image: {{ include "metallb.image" (dict "root" . "image" .Values.controller.image) | quote }}
          imagePullPolicy: {{ include "metallb.pullPolicy" (dict "root" . "image" .Values.controller.image) }}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          command: [{{ .Values.controller.command | default "/usr/bin/metallb" | quote }}, controller]
          args:
            {{- include "metallb.commonArgs" (dict "root" . "part" .Values.controller) | nindent 12 }}
            {{- if ne (.Values.controller.webhookMode | default "enabled") "enabled" }}
            - --webhook-mode={{ .Values.controller.webhookMode }}
            {{- end }}
            {{- if include "metallb.usesCertManager" . }}
            - --disable-cert-rotation
            {{- end }}
            {{- if .Values.tls.consoleTLSSecret }}
            - --console-cert-dir=/etc/console
            {{- end }}
            {{- with $console.url }}
            - {{ printf "--console-url=%s" . | quote }}
            {{- end }}
            {{- with $console.logoutUrl }}
            - {{ printf "--console-logout-url=%s" . | quote }}
            {{- end }}
            {{- if $notifications.secretName }}
            - --notification-url-file=/etc/notifications/url
            - --notification-language={{ $notifications.language | default "en" }}
            {{- end }}
            {{- if $hasVolume }}
            - --history-file=/var/lib/metallb/history.db
            {{- end }}
            {{- include "metallb.metricsArgs" (dict "root" . "component" "controller") | nindent 12 }}
          env:
            {{- if include "metallb.marksDeadPods" . }}
            - { name: METALLB_MARK_DEAD_PODS, value: "true" }
            {{- end }}
            {{- if kindIs "map" .Values.configuration }}
            - { name: METALLB_APPLY_HELM_VALUES, value: "true" }
            {{- end }}
            - name: METALLB_POD_NAME
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.name } }
            {{- if .Values.speaker.memberlist.enabled }}
            - name: METALLB_ML_SECRET_NAME
              value: {{ include "metallb.secretName" . }}
            {{- end }}
            - name: METALLB_DEPLOYMENT
              value: {{ include "metallb.fullname" . }}-controller
            {{- if $hasStandby }}
            - { name: METALLB_OTHER_REPLICAS, value: "1" }
            {{- end }}
            - name: METALLB_ML_LABELS
              value: {{ include "metallb.speakerSelector" . }}
            {{- if $hasConsoleService }}
            - name: METALLB_CONSOLE_PORT
              value: "7480"
            {{- end }}
          ports:
            - { name: monitoring, containerPort: 7472, protocol: TCP }
            {{- if $hasConsoleService }}
            - { name: console, containerPort: 7480, protocol: TCP }
            {{- end }}
            {{- if include "metallb.hasWebhooks" . }}
            - { name: webhook-server, containerPort: 9443, protocol: TCP }
            {{- end }}
            - { name: probes, containerPort: {{ .Values.controller.livenessProbe.port | int }}, protocol: TCP }
            {{- with include "metallb.httpsPort" . }}
            - { name: metricshttps, containerPort: {{ . }}, protocol: TCP }
            {{- end }}
          {{- if .Values.controller.livenessProbe.enabled }}
          livenessProbe:
            httpGet: { path: /livez, port: probes, scheme: HTTP }
            {{- include "metallb.probeTimes" (list .Values.controller .Values.controller.livenessProbe) | nindent 12 }}
          {{- end }}
          {{- if .Values.controller.readinessProbe.enabled }}
          readinessProbe:
            httpGet: { path: /readyz, port: probes, scheme: HTTP }
            {{- include "metallb.probeTimes" (list .Values.controller .Values.controller.readinessProbe) | nindent 12 }}
          {{- end }}
          {{- with .Values.controller.resources }}
          resources:
            {{- include "metallb.resources" . | nindent 12 }}
          {{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            {{- if $hasVolume }}
            - { name: history, mountPath: /var/lib/metallb }
            {{- end }}
            {{- if include "metallb.hasWebhooks" . }}
            # Used with --disable-cert-rotation only.
            - { name: cert, mountPath: /tmp/k8s-webhook-server/serving-certs, readOnly: true }
            {{- end }}
            {{- if $metricsSecret }}
            - { name: metrics-certs, mountPath: /etc/metrics, readOnly: true }
            {{- end }}
            {{- if .Values.tls.consoleTLSSecret }}
            - { name: console-certs, mountPath: /etc/console, readOnly: true }
            {{- end }}
            {{- if $notifications.secretName }}
            - { name: notifications, mountPath: /etc/notifications, readOnly: true }
            {{- end }}
            - { name: speaker-token, mountPath: /var/run/secrets/metallb/speakers, readOnly: true }
        {{- with .Values.controller.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        {{- if $hasVolume }}
        - name: history
          persistentVolumeClaim:
            claimName: {{ include "metallb.historyClaim" . }}
        {{- end }}
        {{- if include "metallb.hasWebhooks" . }}
        - name: cert
          {{- if include "metallb.usesCertManager" . }}
          secret: { secretName: metallb-webhook-tls, defaultMode: 420, optional: true }
          {{- else }}
          secret: { secretName: metallb-webhook-cert, defaultMode: 420, optional: true }
          {{- end }}
        {{- end }}
        {{- with $metricsSecret }}
        - name: metrics-certs
          secret: { secretName: {{ . }}, defaultMode: 420 }
        {{- end }}
        {{- with .Values.tls.consoleTLSSecret }}
        - name: console-certs
          secret: { secretName: {{ . }}, defaultMode: 420 }
        {{- end }}
        {{- with $notifications.secretName }}
        # A missing Secret must not keep the controller from starting.
        - name: notifications
          secret: { secretName: {{ . | quote }}, defaultMode: 420, optional: true }
        {{- end }}
        # The controller shows this token to the speakers. The API server does not accept its audience.
        - name: speaker-token
          projected:
            defaultMode: 420
            sources:
              - serviceAccountToken: { audience: metallb-speakers, expirationSeconds: 3600, path: token }
{{- end }}
{{- end }}
{{- with $history }}
{{- if and .enabled (not .existingClaim) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "metallb.historyClaim" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" $ | nindent 4 }}
    app.kubernetes.io/component: controller
spec:
  accessModes: [ReadWriteOnce]
  {{- with .storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests: { storage: {{ .size }} }
{{- end }}
{{- end }}
{{- if .Values.controller.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "metallb.fullname" . }}-controller
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
spec:
  maxUnavailable: {{ .Values.controller.podDisruptionBudget.maxUnavailable | default "100%" }}
  {{- if semverCompare ">=1.27.0-0" .Capabilities.KubeVersion.Version }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels:
      {{- include "metallb.selectorLabels" . | nindent 6 }}
      {{ include "metallb.everyPod" (dict "root" . "component" "controller") }}
{{- end }}
{{- end }}
