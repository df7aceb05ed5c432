import { type Chain, certificateFault, createChain, type KeyedCertificate } from "#k8s/certificates/mod.ts";
import { createInformer, hasCode, type Informer, type KubeObject, resources } from "#k8s/mod.ts";
import type { ApiContext } from "../context.ts";
import { readSecret, writeSecret } from "./secret.ts";

/** The certificate that the webhooks serve, and the CA that the API server should trust. */
export interface WebhookCertificate extends KeyedCertificate {
  readonly caPem: string;
}

/** MetalLB's values: names, lifetime, and how long before its end a certificate is renewed. */
const authorityName = { commonName: "cert", organization: "metallb" };
const certificateDays = 3_650;
const renewDays = 90;
const dayMs = 24 * 3_600_000;
const keys = { ca: "ca.crt", caKey: "ca.key", cert: "tls.crt", key: "tls.key" } as const;
/** Replicas that start together write at the same time; one succeeds, and the others use its certificate. */
const attemptsMax = 5;
/** An uninstall deletes the Secret too. The controller has stopped after this time, so it leaves no new Secret behind. */
const replaceAfterMs = 15_000;

/**
 * The webhooks' certificate, in a Secret that all replicas share. A valid one is used as it is. If it is missing,
 * broken, not yet valid or about to expire, a new one is written, unless another replica was faster.
 */
export class CertificateSecret {
  readonly #watched: Informer<KubeObject>;

  /** `serverName` is the name that the API server connects to: `<service>.<namespace>.svc`. */
  constructor(
    private readonly context: ApiContext,
    private readonly secretName: string,
    private readonly serverName: string,
    onChange: () => void,
  ) {
    const { client, namespace, log, clock, signal } = context;
    this.#watched = createInformer(client, {
      resource: resources.secrets,
      fieldSelector: `metadata.name=${secretName}`,
      project: (secret) => secret,
      ...{ namespace, log, clock, signal },
    });
    this.#watched.subscribe({ changed: onChange, removed: () => clock.after(replaceAfterMs, onChange) });
  }

  /**
   * Resolves with a valid certificate, or with undefined if there is none and this replica may not create one. Rejects with the
   * API server's error.
   */
  async ensure(mayMake: () => boolean): Promise<WebhookCertificate | undefined> {
    for (let attempt = 1; ; attempt++) {
      // A Role that the admin maintains may forbid the watch, and after a conflict the watched copy is out of date.
      const isWatchCurrent = this.#watched.connected && attempt === 1;
      const [watched] = this.#watched.values();
      const stored = isWatchCurrent ? watched : await readSecret(this.context, this.secretName);
      const { authority, serving } = contents(stored);
      const now = this.context.clock.now();
      // A standby ignores the dates. If its clock differed from the leader's, it would wait for a renewal that never comes.
      const period = mayMake()
        ? { from: new Date(now), until: new Date(now + renewDays * dayMs) }
        : undefined;
      const fault = certificateFault(serving, authority, this.serverName, period);
      if (fault === undefined) return { ...serving, caPem: authority.certPem };
      if (!mayMake()) return undefined;
      try {
        return await this.#renew(stored, fault);
      } catch (error) {
        const isRace = hasCode(error, 409);
        if (!isRace || attempt === attemptsMax) throw error;
      }
    }
  }

  async #renew(stored: KubeObject | undefined, why: string): Promise<WebhookCertificate> {
    const { context, secretName, serverName } = this;
    const { log, clock } = context;
    const validity = { now: new Date(clock.now()), days: certificateDays };
    const { authority, serving } = await createChain({
      authority: { ...authorityName, ...validity },
      serving: { commonName: serverName, names: [serverName], ...validity },
    });
    const data = {
      [keys.ca]: encode(authority.certPem),
      [keys.caKey]: encode(authority.keyPem),
      [keys.cert]: encode(serving.certPem),
      [keys.key]: encode(serving.keyPem),
    };
    await writeSecret(context, secretName, stored, data);
    log.info("made a certificate for the webhooks", { secret: secretName, server: serverName, why });
    return { ...serving, caPem: authority.certPem };
  }
}

function contents(secret: KubeObject | undefined): Chain {
  const data = secret?.data as Record<string, string> | undefined;
  const read = (key: string) => Buffer.from(data?.[key] ?? "", "base64").toString();
  return {
    authority: { certPem: read(keys.ca), keyPem: read(keys.caKey) },
    serving: { certPem: read(keys.cert), keyPem: read(keys.key) },
  };
}

function encode(pem: string): string {
  return Buffer.from(pem).toString("base64");
}
