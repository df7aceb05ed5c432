import { type Document, parseAllDocuments } from "yaml";
import { caInjection, field, madeFrom, metadata, refuseTemplates } from "./template.ts";

const path = "k8s/manifests/base/webhook.yaml";

const annotations = `  {{- if include "metallb.usesCertManager" . }}
  annotations:
    ${caInjection}
  {{- end }}`;

/**
 * The webhook for the Helm values always has the failure policy Ignore, so that it cannot block an upgrade that repairs a broken controller.
 * The controller validates the values again before it applies them.
 */
const valuesWebhook = `  {{- if kindIs "map" .Values.configuration }}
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
  {{- end }}`;

/** The Service, the Secret and the configuration of the webhooks. Their names are MetalLB's in every release. */
export function webhookTemplate(text: string): string {
  refuseTemplates(text, path);
  const parts = parseAllDocuments(text).map((document) => part(document as Document));
  return `${madeFrom(path)}{{- if include "metallb.hasWebhooks" . }}\n${parts.join("\n---\n")}\n{{- end }}\n`;
}

function part(document: Document): string {
  const kind = String(document.get("kind"));
  const name = String(document.getIn(["metadata", "name"]));
  const isNamespaced = kind !== "ValidatingWebhookConfiguration";
  return [
    `apiVersion: ${document.get("apiVersion")}`,
    `kind: ${kind}`,
    metadata(name, isNamespaced, "controller"),
    ...(kind === "Service" ? [service(document)] : []),
    ...(kind === "ValidatingWebhookConfiguration"
      ? [annotations, configuration(document), valuesWebhook]
      : []),
  ].join("\n");
}

/** Selects by instance and component, and so no other Pod of the namespace. */
function service(document: Document): string {
  const copy = document.clone() as Document;
  copy.deleteIn(["spec", "selector"]);
  const selector = [
    "  selector:",
    '    {{- include "metallb.selectorLabels" . | nindent 4 }}',
    "    app.kubernetes.io/component: controller",
  ].join("\n");
  return `${field(copy, "spec")}\n${selector}`;
}

function configuration(document: Document): string {
  const policies = /failurePolicy: Ignore/g;
  const namespaces = /namespace: metallb-system/g;
  const text = field(document, "webhooks");
  if (!policies.test(text) || !namespaces.test(text))
    throw new Error(`${path}: the webhooks have no failurePolicy or no namespace`);
  return text
    .replace(policies, "failurePolicy: {{ .Values.crds.validationFailurePolicy }}")
    .replace(namespaces, "namespace: {{ .Release.Namespace | quote }}");
}
