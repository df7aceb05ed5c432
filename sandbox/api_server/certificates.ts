import { stringify } from "yaml";
import { createAuthority, issueCertificate } from "#k8s/certificates/mod.ts";

/** Certificate and key of a TLS listener. */
export interface ServingCertificate {
  readonly certPem: string;
  readonly keyPem: string;
}

export interface Certificates extends ServingCertificate {
  /** The CA that clients trust; its key is not kept. */
  readonly caPem: string;
}

const days = 365;

/** A new CA and one serving certificate of it, valid for a year. */
export async function createCertificates(options: {
  names: string[];
  addresses: string[];
  now: Date;
}): Promise<Certificates> {
  const { now } = options;
  const authority = await createAuthority({ commonName: "metallb-sandbox-ca", now, days });
  const serving = await issueCertificate(authority, { commonName: "metallb-sandbox", ...options, days });
  return { caPem: authority.certPem, ...serving };
}

export interface KubeconfigOptions {
  /** `https://host:port`. */
  readonly server: string;
  readonly caPem: string;
  readonly token: string;
  /** Name of cluster, user and context; `metallb-sandbox` by default. */
  readonly contextName?: string;
}

/** The YAML text of a kubeconfig with one context, which is the current one. */
export function writeKubeconfig({ server, caPem, token, contextName }: KubeconfigOptions): string {
  const name = contextName ?? "metallb-sandbox";
  return stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": name,
    clusters: [
      {
        name,
        cluster: { server, "certificate-authority-data": Buffer.from(caPem).toString("base64") },
      },
    ],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
  });
}
