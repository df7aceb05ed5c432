import { madeFrom, refuseTemplates } from "./template.ts";

const path = "k8s/manifests/marked-pods";
const account = '{{ include "metallb.controller.serviceAccountName" . }}';

/** The right to mark Pods, and the policy that narrows it, with the names of the release. */
export function markedPodsTemplate(rights: string, policy: string): string {
  refuseTemplates(rights + policy, path);
  const text = `{{- if and .Values.controller.enabled (include "metallb.marksDeadPods" .) }}
{{- if .Values.rbac.create }}
${rights}{{- end }}
{{- if include "metallb.hasAdmissionPolicies" . }}
---
${policy}{{- end }}
{{- end }}
`;
  const named = text
    .replaceAll("metallb-mark-dead-pods", '{{ include "metallb.fullname" . }}-mark-dead-pods')
    .replaceAll("labels: { app: metallb }", 'labels:\n    {{- include "metallb.labels" . | nindent 4 }}')
    .replace("metallb-system:controller", `{{ .Release.Namespace }}:${account}`)
    .replace(
      "name: controller\n    namespace: metallb-system",
      `name: ${account}\n    namespace: {{ .Release.Namespace | quote }}`,
    );
  return madeFrom(path) + named;
}
