import { type Logout, Logouts, parseLogouts } from "#core/logouts/mod.ts";
import { backoffMs, createInformer, hasCode, type KubeObject, resources, sleep } from "#k8s/mod.ts";
import type { LogoutPort } from "#server/ports.ts";
import type { ApiContext } from "../context.ts";
import { readSecret, writeSecret } from "../webhooks/secret.ts";

const dataKey = "console.logouts";

/**
 * Keeps the logouts in the Secret that has the key of the cookies, so that neither can be lost without the other. The watch
 * starts with the controller, because the console may be opened for the first time while the API server is away.
 */
export class SharedLogouts implements LogoutPort {
  readonly known: Logouts = new Logouts();
  /** Resolves when the stored logouts are known, or with false if the controller may not watch the Secret. */
  readonly isShared: Promise<boolean>;
  #lastWrite: Promise<void> = Promise.resolve();
  /** The write that has not begun yet. It takes along every logout until then. */
  #nextWrite: Promise<void> | undefined;

  constructor(
    private readonly context: ApiContext,
    private readonly secretName: string,
  ) {
    const { client, namespace, log, clock, signal } = context;
    const secret = createInformer(client, {
      resource: resources.secrets,
      fieldSelector: `metadata.name=${secretName}`,
      project: (object) => this.#logoutsIn(object),
      startsWithoutPermission: true,
      ...{ namespace, log, clock, signal },
    });
    secret.subscribe({ changed: (stored) => this.known.add(stored, clock.now()), removed: () => {} });
    this.isShared = secret.whenAnswered().then(() => !secret.isRefused);
  }

  store(): Promise<void> {
    this.#nextWrite ??= this.#lastWrite.then(() => {
      this.#nextWrite = undefined;
      return this.#writeUntilStored();
    });
    this.#lastWrite = this.#nextWrite;
    return this.#nextWrite;
  }

  async #writeUntilStored(): Promise<void> {
    const { log, clock, signal } = this.context;
    if (!(await this.isShared)) return;
    for (let failures = 0; !signal.aborted; ) {
      try {
        return await this.#write();
      } catch (error) {
        // Another replica has written meanwhile.
        if (hasCode(error, 409)) continue;
        if (failures === 0)
          log.warn("cannot store a logout", { secret: this.secretName, error: String(error) });
        await sleep(clock, backoffMs(++failures, clock.random()), signal);
      }
    }
  }

  async #write(): Promise<void> {
    const { context, secretName, known } = this;
    const stored = await readSecret(context, secretName);
    known.add(this.#logoutsIn(stored), context.clock.now());
    await writeSecret(context, secretName, stored, { [dataKey]: btoa(JSON.stringify(known.entries)) });
  }

  #logoutsIn(secret: KubeObject | undefined): Logout[] {
    const text = (secret?.data as Record<string, string> | undefined)?.[dataKey];
    if (text === undefined) return [];
    // Any login could be among the logouts of a damaged record.
    return parseLogouts(atob(text)) ?? [{ createdAt: this.context.clock.now() }];
  }
}
