import { type Clock, Deadline } from "#clock/mod.ts";

/** Something that a speaker with NET_ADMIN keeps in the kernel. Core says what it should be. */
export interface KernelPart {
  /** Applies what differs. A failure is reported, not thrown. A check also looks for what others have changed. */
  reconcile(isCheck: boolean): Promise<void>;
  /** Whether there is something to check. */
  readonly isInUse: boolean;
  /** Whether what it has installed must last until the next speaker runs. */
  readonly isKept: boolean;
  remove(): Promise<void>;
}

/** It is longer than ARP and NDP try. */
const checkEveryMs = 5_000;

/** Runs a part after each change and every few seconds, one run at a time. What changes meanwhile goes into the next. */
export class Reconciler {
  readonly #stopped = new AbortController();
  readonly #next: Deadline;
  #running: Promise<void> | undefined;
  #isOutdated = false;
  #checkAt = 0;

  /** Changes within `batchMs` are applied together. */
  constructor(
    private readonly part: KernelPart,
    private readonly clock: Clock,
    private readonly batchMs: number,
  ) {
    this.#next = new Deadline(clock, this.#stopped.signal, () => this.#run());
  }

  changed(): void {
    this.#isOutdated = true;
    if (this.batchMs === 0) this.#run();
    else this.#next.within(this.batchMs);
  }

  /** What is kept stays, if there will be a next speaker. */
  async stop(isUninstalled: () => Promise<boolean>): Promise<void> {
    this.#stopped.abort();
    await this.#running;
    if (!this.part.isKept || (await isUninstalled())) await this.part.remove();
  }

  #run(): void {
    if (this.#running || this.#stopped.signal.aborted) return;
    const isCheck = this.clock.steady() >= this.#checkAt;
    if (isCheck) this.#checkAt = this.clock.steady() + checkEveryMs;
    this.#isOutdated = false;
    this.#running = this.part.reconcile(isCheck).finally(() => {
      this.#running = undefined;
      if (this.#isOutdated) this.changed();
      else if (this.part.isInUse) this.#next.within(Math.max(0, this.#checkAt - this.clock.steady()));
    });
  }
}
