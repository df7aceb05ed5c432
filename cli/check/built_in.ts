/** The objects of Kubernetes' own kinds that decide whether a Service gets an address and a peer its password. */

import type { Resource, SecretFacts } from "#core/config/mod.ts";
import { textsOf } from "#core/config/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { builtInSchema, validateNewService } from "#k8s/built_in/mod.ts";
import { validateBySchema } from "#k8s/schema/mod.ts";

type Manifest = Readonly<Record<string, unknown>>;

export interface BuiltInIssue {
  readonly severity: "error" | "warning";
  readonly path: string;
  /** A string is in the words of the API server. */
  readonly why: Reason | string;
}

/** Why the API server would refuse a Service or a Secret. */
export function builtInIssues(object: Manifest): BuiltInIssue[] {
  const issues = validateBySchema(object, builtInSchema(`V1${object.kind}`)).map(
    // A newer Kubernetes may have the field.
    ({ path, why }): BuiltInIssue => ({
      severity: why.code === "schema.unknown-field" ? "warning" : "error",
      path,
      why,
    }),
  );
  if (object.kind !== "Service" || issues.some(({ severity }) => severity === "error")) return issues;
  const refusals = validateNewService(object).map(
    // A patch for kustomize leaves fields out.
    ({ reason, field, message }): BuiltInIssue => ({
      severity: reason === "FieldValueRequired" && field === "spec.ports" ? "warning" : "error",
      path: field,
      why: message,
    }),
  );
  return [...issues, ...refusals];
}

/** The Secrets that the peers name, each with its manifest if the input has one that is not encrypted by SOPS. */
export function passwordSecrets(
  peers: readonly Resource[],
  manifests: readonly Manifest[],
  namespace: string,
): { facts: SecretFacts; manifest?: Manifest }[] {
  const secrets = new Map(
    manifests
      .filter(({ apiVersion, kind, sops }) => apiVersion === "v1" && kind === "Secret" && sops === undefined)
      .filter(({ metadata }) => (textsOf(metadata).namespace ?? namespace) === namespace)
      .map((secret) => [textsOf(secret.metadata).name, secret]),
  );
  const names = peers.map(
    ({ spec }) => (spec as { passwordSecret?: { name?: unknown } } | undefined)?.passwordSecret?.name,
  );
  return [...new Set(names)]
    .filter((name) => typeof name === "string")
    .map((name) => {
      const manifest = secrets.get(name);
      // It may exist in the cluster.
      if (!manifest) return { facts: { name, type: "kubernetes.io/basic-auth", password: "unknown" } };
      return { facts: factsOf(name, manifest), manifest };
    });
}

function factsOf(name: string, { type, data, stringData }: Manifest): SecretFacts {
  const encoded = textsOf(data).password;
  const { password = encoded && Buffer.from(encoded, "base64").toString() } = textsOf(stringData);
  return { name, type: typeof type === "string" && type !== "" ? type : "Opaque", password };
}
