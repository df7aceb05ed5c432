import type { ApiStatus } from "#core/cluster/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { ApiContact, type ControllerCaches, sleep } from "#k8s/mod.ts";
import type { Runtime } from "./context.ts";
import type { EventLoop } from "./event_loop.ts";

const askEveryMs = 1_000;
/**
 * A server that does not answer a small request within this time hangs. With the pause before the request, that is
 * reported within 3 s.
 */
const answerMaxMs = 1_500;

/**
 * Tells the event loop whether the API server answers, and which RBAC permissions are missing. The watches of a server that hangs
 * look alive for a while, so requests are needed to detect it. They are sent only while a console is open.
 */
export class ApiWatch {
  readonly contact: ApiContact;
  #ask: () => Promise<unknown> = async () => {};
  #isWatched = false;
  #isAsking = false;
  #api: ApiStatus["api"];
  #hangsSince: WallMs | undefined;

  constructor(
    private readonly runtime: Runtime,
    private readonly loop: Pick<EventLoop, "send">,
  ) {
    this.contact = new ApiContact({ ...runtime, part: "controller", changed: () => this.#send() });
    this.#api = { connected: false, since: runtime.clock.now() };
  }

  /** `ask` sends a small request, and rejects if the API server does not answer. */
  start(caches: Pick<ControllerCaches, "services" | "communities">, ask: () => Promise<unknown>): void {
    this.#ask = ask;
    this.contact.monitor(Object.values(caches), ask);
    caches.communities.onConnection(() => this.#send());
    caches.services.onConnection((connected) => {
      this.#api = { connected, since: this.runtime.clock.now() };
      this.#send();
    });
    this.#send();
  }

  watched(isWatched: boolean): void {
    this.#isWatched = isWatched;
    if (isWatched && !this.#isAsking) void this.#keepAsking();
  }

  async #keepAsking(): Promise<void> {
    const { clock, signal } = this.runtime;
    this.#isAsking = true;
    while (this.#isWatched && !signal.aborted) {
      const askedAt = clock.now();
      const cancel = clock.after(answerMaxMs, () => this.#setHanging(askedAt));
      const isAnswered = await this.#ask().then(
        () => true,
        () => false,
      );
      cancel();
      this.#setHanging(isAnswered ? undefined : askedAt);
      await sleep(clock, askEveryMs, signal);
    }
    this.#isAsking = false;
    this.#setHanging(undefined);
  }

  #setHanging(since: WallMs | undefined): void {
    if ((since === undefined) === (this.#hangsSince === undefined)) return;
    this.#hangsSince = since;
    this.#send();
  }

  #send(): void {
    const { cachedSince, problem } = this.contact;
    const contact = {
      api: this.#api,
      hangsSince: this.#hangsSince,
      cachedSince,
      problem,
      denials: this.contact.denials(),
    };
    this.loop.send({ type: "contact", contact });
  }
}
