{{- if include "metallb.usesCertManager" . }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: metallb-webhook
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
    app.kubernetes.io/component: controller
spec:
  # cert-manager gets its own Secret, because the controller keeps the key for console logins in metallb-webhook-cert.
  secretName: metallb-webhook-tls
  commonName: metallb-webhook-service
  dnsNames:
    - metallb-webhook-service.{{ .Release.Namespace }}.svc
    - metallb-webhook-service
  issuerRef:
    {{- toYaml .Values.tls.webhookIssuerRef | nindent 4 }}
{{- end }}
