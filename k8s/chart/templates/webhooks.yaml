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
  # Speakers check a node by this Service's cluster IPs, in each family.
  ipFamilyPolicy: PreferDualStack
  ports:
    - port: 443
      targetPort: 9443
      protocol: TCP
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
  {{- if include "metallb.usesCertManager" . }}
  annotations:
    cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/metallb-webhook
  {{- end }}
webhooks:
  - name: bgppeersvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta2-bgppeer, port: 443}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1, v1beta2]
        operations: [CREATE, UPDATE]
        resources: [bgppeers]
        scope: "*"
  - name: ipaddresspoolvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-ipaddresspool, port: 443}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [ipaddresspools]
        scope: "*"
  - name: bgpadvertisementvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-bgpadvertisement, port: 443}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE]
        resources: [bgpadvertisements]
        scope: "*"
  - name: communityvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-community, port: 443}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [communities]
        scope: "*"
  - name: bfdprofilevalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-bfdprofile, port: 443}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [bfdprofiles]
        scope: "*"
  - name: l2advertisementvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.crds.validationFailurePolicy }}
    timeoutSeconds: 5
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-metallb-io-v1beta1-l2advertisement, port: 443}
    rules:
      - apiGroups: [metallb.io]
        apiVersions: [v1beta1]
        operations: [CREATE, UPDATE]
        resources: [l2advertisements]
        scope: "*"
  {{- if kindIs "map" .Values.configuration }}
  - name: valuesvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 10
    matchPolicy: Equivalent
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ .Release.Namespace | quote }} }
    objectSelector:
      matchLabels: {chart.metallb.io/values: "true"}
    clientConfig:
      service: {name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /validate-helm-values, port: 443}
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [secrets]
        scope: Namespaced
  {{- end }}
{{- end }}
