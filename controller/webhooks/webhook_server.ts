import { backoffMs, type Logger, sleep } from "#k8s/mod.ts";
import type { AdmissionPort } from "#server/ports.ts";
import { certificateFolder, TlsListener, type TlsPolicy } from "#server/tls/mod.ts";
import { createWebhooks } from "#server/webhooks/mod.ts";
import type { ApiContext, Spawning } from "../context.ts";
import { AuthorityInjection } from "./authority_injection.ts";
import { CertificateSecret, type WebhookCertificate } from "./certificate_secret.ts";

export interface WebhookServerOptions {
  hostname: string;
  /**
   * The TCP port, which is 9443 in MetalLB. If it is undefined, only the Unix socket is served. The value 0 takes any free port.
   */
  port: number | undefined;
  unixSocket?: string | undefined;
  /** The name of the Service that the API server calls. */
  serviceName: string;
  secretName: string;
  /**
   * Certificates are managed elsewhere (`--disable-cert-rotation`): they are read from this directory, and no CA is
   * injected.
   */
  certificateDirectory?: string | undefined;
  /** TLS versions, cipher suites and curves. */
  policy: TlsPolicy;
}

interface CertificateContext extends ApiContext, Spawning {
  /** Only the leader creates certificates and injects the CA. */
  readonly leadership: { readonly leads: boolean; onChange(listener: () => void): void };
}

interface Hooks {
  readonly admission: AdmissionPort;
  /** Called with each new serving certificate, as PEM. */
  readonly shown?: (certPem: string) => void;
}

/** How often the certificate is checked. */
const checkMs = 60_000;
/** A standby without a certificate checks this often whether the leader has created one. */
const standbyCheckMs = 1_000;
/** A review contains an object twice, a conversion a list of them. */
const requestBytesMax = 16 * 1024 * 1024;

/**
 * Serves the webhooks over TLS. The certificate is created, injected and renewed here, or read from files if it is
 * managed elsewhere. It waits for the API server, which is the only client.
 */
export class WebhookServer {
  readonly #listener: TlsListener;
  #shown: string | undefined;
  #injection: AuthorityInjection | undefined;
  #hasFailed = false;
  #isStopped = false;
  /** Ends the current pause, because the certificate may have changed. */
  #again = new AbortController();

  constructor(
    private readonly options: WebhookServerOptions,
    private readonly log: Logger,
    private readonly hooks: Hooks,
  ) {
    const { hostname, port, unixSocket, policy } = options;
    const app = createWebhooks({
      admission: hooks.admission,
      fault: log.error,
    });
    this.#listener = new TlsListener({
      ...{ hostname, port, unixSocket, policy, requestBytesMax },
      fetch: (request) => app.fetch(request),
    });
  }

  /** Whether the API server can call the webhooks, or the first attempt has failed, so that startup never hangs. */
  get isSettled(): boolean {
    return this.#hasFailed || (this.#shown !== undefined && (this.#injection?.isDone ?? true));
  }

  /** Lets the controller become ready although nothing keeps the certificate. */
  stopWaiting(): void {
    this.#hasFailed = true;
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#listener.stop();
  }

  /** Runs until the signal aborts; failures are logged and retried. Afterwards the last certificate is still served. */
  async keepCertificate(context: CertificateContext): Promise<void> {
    const { clock, signal, log } = context;
    const { certificateDirectory } = this.options;
    const next =
      certificateDirectory === undefined ? this.#own(context) : certificateFolder(certificateDirectory);
    for (let failures = 0; !signal.aborted; ) {
      this.#again = new AbortController();
      const pause = AbortSignal.any([signal, this.#again.signal]);
      try {
        const certificate = await next();
        if (certificate && !signal.aborted) await this.#show(certificate);
        failures = 0;
        await sleep(clock, certificate ? checkMs : standbyCheckMs, pause);
      } catch (error) {
        if (signal.aborted) break;
        this.#hasFailed = true;
        log.warn("cannot serve the webhooks yet; trying again", { error: String(error) });
        await sleep(clock, backoffMs(++failures, clock.random()), signal);
      }
    }
  }

  /** Gets the certificate from the Secret and injects its CA. */
  #own(context: CertificateContext): () => Promise<WebhookCertificate | undefined> {
    const { leadership } = context;
    const { serviceName, secretName } = this.options;
    const again = () => this.#again.abort();
    const secret = new CertificateSecret(
      context,
      secretName,
      `${serviceName}.${context.namespace}.svc`,
      again,
    );
    const isWriter = () => leadership.leads;
    const injection = new AuthorityInjection(context, isWriter, again);
    this.#injection = injection;
    leadership.onChange(again);
    return async () => {
      const certificate = await secret.ensure(isWriter);
      if (certificate) injection.inject(certificate.caPem);
      return certificate;
    };
  }

  async #show(certificate: Pick<WebhookCertificate, "certPem" | "keyPem">): Promise<void> {
    if (certificate.certPem === this.#shown) return;
    await this.#listener.show(certificate);
    // The controller may have stopped while the port was being opened.
    if (this.#isStopped) return await this.#listener.stop();
    this.#shown = certificate.certPem;
    this.hooks.shown?.(certificate.certPem);
    this.log.info("webhooks are served", { port: this.#listener.port });
  }
}
