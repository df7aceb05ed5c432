import { X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { speakerAudience } from "#core/cluster/mod.ts";
import {
  type ApiServer,
  type Certificates,
  createCertificates,
  type DataFile,
  writeKubeconfig,
} from "../api_server/mod.ts";
import { metallbNamespace } from "../options.ts";

export interface User {
  username: string;
  groups: string[];
  extra?: Record<string, string[]>;
}

export const admin: User = { username: "sandbox-admin", groups: ["system:masters", "system:authenticated"] };

/**
 * The API server's name for the holder of a ServiceAccount's token, and the Pod that the token was made for.
 */
export function serviceAccount(name: string, podName: string): User {
  return {
    extra: { "authentication.kubernetes.io/pod-name": [podName] },
    username: `system:serviceaccount:${metallbNamespace}:${name}`,
    groups: ["system:serviceaccounts", `system:serviceaccounts:${metallbNamespace}`, "system:authenticated"],
  };
}

/** The name that kubeadm gives a kubelet. */
export function kubelet(node: string): User {
  return { username: `system:node:${node}`, groups: ["system:nodes", "system:authenticated"] };
}

/** No kubelet renews the token, so it lasts for a year. */
const speakerTokenSeconds = 365 * 24 * 3_600;

/** Issues tokens, in files that only their owner can read. */
export class Credentials {
  readonly #api: ApiServer;
  readonly #caPem: string;
  readonly #directory: string;
  readonly #adminToken: string | undefined;

  /** `adminToken` comes from an earlier run. */
  constructor(api: ApiServer, caPem: string, directory: string, adminToken?: string) {
    this.#adminToken = adminToken;
    this.#api = api;
    this.#caPem = caPem;
    this.#directory = directory;
  }

  token(user: User): string {
    const token = (user === admin ? this.#adminToken : undefined) ?? newToken();
    this.#api.addToken(token, user);
    return token;
  }

  /** A token for one login; the console keeps using it for that session. */
  oneTimeToken(user: User): string {
    const token = newToken();
    this.#api.addToken(token, user, { oneTime: true });
    return token;
  }

  /** Writes a kubeconfig for the user and returns its path; `server` is the API's address. */
  kubeconfig(name: string, user: User, server: string): string {
    const file = join(this.#directory, `${name}.kubeconfig`);
    writeFileSync(file, this.kubeconfigText(this.token(user), server), { mode: 0o600 });
    return file;
  }

  /** Writes the token that a controller shows to the speakers, and returns its path. */
  speakerTokenFile(name: string): string {
    const file = join(this.#directory, `${name}.speaker-token`);
    const account = { namespace: metallbNamespace, name: "controller" };
    writeFileSync(file, this.#api.accountToken(account, speakerAudience, speakerTokenSeconds), {
      mode: 0o600,
    });
    return file;
  }

  kubeconfigText(token: string, server: string): string {
    return writeKubeconfig({ server, caPem: this.#caPem, token });
  }
}

export function newToken(): string {
  return Buffer.from(crypto.getRandomValues(new Uint8Array(24))).toString("base64url");
}

const certificatesKey = "certificates";
const adminTokenKey = "admin-token";
/** Certificates that expire sooner are renewed. */
const renewBeforeMs = 30 * 24 * 3_600_000;

/** The certificates that clients of an earlier run already trust; new ones if there are none. */
export async function keptCertificates(file: DataFile | undefined): Promise<Certificates> {
  const kept = file?.setting(certificatesKey);
  if (kept !== undefined) {
    const certificates = JSON.parse(kept) as Certificates;
    const ends = new X509Certificate(certificates.certPem).validToDate.getTime();
    if (ends - Date.now() > renewBeforeMs) return certificates;
  }
  const made = await createCertificates({
    names: ["localhost", "kubernetes.default.svc"],
    addresses: ["127.0.0.1", "::1"],
    now: new Date(),
  });
  file?.keep(certificatesKey, JSON.stringify(made));
  return made;
}

/** The administrator's token, so that copies of the kubeconfig keep working; undefined without a file. */
export function keptToken(file: DataFile | undefined): string | undefined {
  if (file === undefined) return undefined;
  const kept = file.setting(adminTokenKey);
  if (kept !== undefined) return kept;
  const token = newToken();
  file.keep(adminTokenKey, token);
  return token;
}
