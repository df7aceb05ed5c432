import type { Document } from "yaml";

/** The first line of a generated template. */
export function madeFrom(path: string): string {
  return `{{- /* Generated from ${path} by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}\n`;
}

const labels = '{{- include "metallb.labels" . | nindent 4 }}';

/** `metadata` with the chart's labels, and the component's if there is one. */
export function metadata(name: string, isNamespaced: boolean, component?: string): string {
  return [
    "metadata:",
    `  name: ${name}`,
    ...(isNamespaced ? ["  namespace: {{ .Release.Namespace | quote }}"] : []),
    "  labels:",
    `    ${labels}`,
    ...(component ? [`    app.kubernetes.io/component: ${component}`] : []),
  ].join("\n");
}

/** The annotation that makes cert-manager fill in an object's `caBundle` fields. */
export const caInjection = "cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/metallb-webhook";

/** A top-level field of the document as YAML, with its comments. */
export function field(document: Document, key: string): string {
  const node = document.get(key, true);
  const only = document.clone() as Document;
  only.contents = only.createNode({});
  only.commentBefore = null;
  only.set(key, node);
  return only.toString({ lineWidth: 0, flowCollectionPadding: false, directives: false }).trimEnd();
}

/** The text without the comment lines at its top. */
export function withoutHeader(text: string): string {
  return text.replace(/^(#.*\n)+/, "");
}

export function refuseTemplates(text: string, path: string): void {
  if (text.includes("{{")) throw new Error(`${path} holds "{{", which Helm would take for an action`);
}
