{{- /* Generated from k8s/manifests/base/webhook.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if include "metallb.hasWebhooks" . }}
apiVersion: v1
kind: Service
metadata:
  name: metallb-webhook-service
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
spec:
  ports:
    - port: 443
      targetPort: 9443
  selector:
    {{- include "metallb.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: controller
---
apiVersion: v1
kind: Secret
metadata:
  name: metallb-webhook-cert
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: metallb-webhook-configuration
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
webhooks:
  - name: bgppeersvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta2-bgppeer}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1, v1beta2]
        operations: [CREATE, UPDATE]
        resources: [bgppeers]
  - name: ipaddresspoolvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-ipaddresspool}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [ipaddresspools]
  - name: bgpadvertisementvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-bgpadvertisement}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE]
        resources: [bgpadvertisements]
  - name: communityvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-community}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [communities]
  - name: bfdprofilevalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-bfdprofile}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [bfdprofiles]
  - name: l2advertisementvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-l2advertisement}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE]
        resources: [l2advertisements]
{{- end }}
