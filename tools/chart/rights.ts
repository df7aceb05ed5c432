import { type Document, parseAllDocuments, type YAMLMap, type YAMLSeq } from "yaml";
import { field, madeFrom, metadata, refuseTemplates } from "./template.ts";

const path = "k8s/manifests/base/rbac.yaml";
const consoleRolesPath = "k8s/manifests/base/console_roles.yaml";
const fullname = '{{ include "metallb.fullname" . }}';

/** Objects of these resources are named after the release. The others that a rule names have one name in every release. */
const namedAfterRelease: ReadonlySet<string> = new Set(["deployments", "daemonsets"]);

/** Roles and bindings with the manifests' rules; service accounts have a template of their own. */
export function rightsTemplate(text: string): string {
  refuseTemplates(text, path);
  const documents = parseAllDocuments(text).filter((document) => document.get("kind") !== "ServiceAccount");
  return [
    madeFrom(path).trimEnd(),
    "{{- if .Values.rbac.create }}",
    ...["controller", "speaker"].map((component) => {
      const own = documents.filter((document) => componentOf(document) === component);
      const parts = own.map((document) => part(document as Document, component));
      return `{{- if .Values.${component}.enabled }}\n${parts.join("\n---\n")}\n---\n{{- end }}`;
    }),
    "{{- end }}",
    "",
  ].join("\n");
}

/** The roles of the console's users, named after the release. */
export function consoleRolesTemplate(text: string): string {
  refuseTemplates(text, consoleRolesPath);
  const roles = parseAllDocuments(text).map((document) => {
    const name = String(document.getIn(["metadata", "name"])).replace("metallb", fullname);
    const head = [`apiVersion: ${document.get("apiVersion")}`, "kind: ClusterRole", metadata(name, false)];
    return [...head, rulesOf(document as Document)].join("\n");
  });
  const condition = "{{- if and .Values.rbac.create .Values.controller.enabled }}";
  return `${madeFrom(consoleRolesPath)}${condition}\n${roles.join("\n---\n")}\n{{- end }}\n`;
}

/** `metallb-system:speaker` and `speaker` belong to the speaker. */
function componentOf(document: Pick<Document, "getIn">): string {
  return (
    String(document.getIn(["metadata", "name"]))
      .split(":")
      .at(-1) ?? ""
  );
}

function part(document: Document, component: string): string {
  const kind = String(document.get("kind"));
  const isCluster = kind.startsWith("Cluster");
  const name = isCluster ? `"${fullname}:${component}"` : `${fullname}-${component}`;
  const head = [
    `apiVersion: ${document.get("apiVersion")}`,
    `kind: ${kind}`,
    metadata(name, !isCluster, component),
  ];
  if (!kind.endsWith("Binding")) return [...head, rulesOf(document)].join("\n");
  return [
    ...head,
    "roleRef:",
    "  apiGroup: rbac.authorization.k8s.io",
    `  kind: ${kind.replace("Binding", "")}`,
    `  name: ${name}`,
    "subjects:",
    "  - kind: ServiceAccount",
    `    name: {{ include "metallb.${component}.serviceAccountName" . }}`,
    "    namespace: {{ .Release.Namespace | quote }}",
  ].join("\n");
}

function rulesOf(role: Document): string {
  const copy = role.clone() as Document;
  for (const rule of (copy.get("rules") as YAMLSeq<YAMLMap>).items) {
    const { resources = [], resourceNames }: { resources?: string[]; resourceNames?: string[] } =
      rule.toJSON();
    if (!resourceNames || !resources.some((resource) => namedAfterRelease.has(resource))) continue;
    const names = resourceNames.map((name) => `${fullname}-${name}`);
    rule.set("resourceNames", copy.createNode(names, { flow: true }));
  }
  return field(copy, "rules");
}
