/*
 * Brings the kernel's nftables tables and routes into the state that the speaker's core wants. The state of each part is a job of
 * its own (jobs.ts). A job always takes the latest state, so a speaker that is behind skips the states that are already outdated.
 */
import { sleep } from "#clock/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import type { FoundAreas, KernelArea, KernelOrder, KernelResult, SpeakerEvent } from "#core/speaker/mod.ts";
import { type AreaOptions, Areas, areasOf } from "./areas.ts";
import { type Job, Jobs } from "./jobs.ts";
import type { Kernel } from "./linux.ts";

interface Options extends AreaOptions {
  send(event: SpeakerEvent): void;
  /** Resolves when an earlier reconciler has ended. Its last transactions would make what this one reads out of date. */
  readonly after?: Promise<unknown>;
}

export class Reconciler {
  #order: KernelOrder = { wanted: {}, reads: [], revision: 0 };
  /** The state of each part that was tried last, and the result. */
  readonly #tried = new Map<string, { state: KernelState; result: KernelResult }>();
  /** The parts that must be installed again, because one of their areas has failed or was changed by another program. */
  readonly #disturbed = new Set<string>();
  #reportedRevision = 0;
  readonly #stopped = new AbortController();
  readonly #areas: Areas;
  readonly #jobs: Jobs;

  constructor(
    private readonly kernel: Kernel,
    private readonly options: Options,
  ) {
    this.#jobs = new Jobs(options.clock, () => this.#listJobs());
    this.#areas = new Areas(kernel, options, this.#stopped.signal, (forgotten) => {
      for (const [part, state] of Object.entries(this.#order.wanted))
        if (areasOf(state).some((area) => forgotten.has(area))) this.#disturbed.add(part);
      this.#jobs.advance();
    });
    kernel.changed = (area) => {
      if (this.#listJobs().some(({ areas }) => areas.includes(area))) this.#areas.notice(area);
    };
  }

  set(order: KernelOrder): void {
    for (const area of order.reads) if (!this.#order.reads.includes(area)) this.#areas.forget(area);
    this.#order = order;
    this.#jobs.advance();
  }

  /**
   * Cancels the retries, waits until the latest desired state has been tried, and closes the connection to the kernel.
   * A change that has failed is not repeated.
   */
  async stop(): Promise<void> {
    this.#stopped.abort();
    try {
      await this.#jobs.ended();
    } finally {
      this.kernel.close();
    }
  }

  /** The links come first, because most rules name interfaces. The last job confirms an order that has changed no state. */
  #listJobs(): Job[] {
    const { wanted, reads, revision } = this.#order;
    const report = async (): Promise<void> => this.#report(this.#order);
    return [
      ...reads.filter((area) => area === "links").map((area) => this.#readingJob(area)),
      ...Object.entries(wanted).map(([part, state]) => this.#installingJob(part, state)),
      ...reads.filter((area) => area !== "links").map((area) => this.#readingJob(area)),
      { name: "report", areas: [], run: revision === this.#reportedRevision ? undefined : report },
    ];
  }

  #readingJob(area: KernelArea): Job {
    return { name: area, areas: [area], run: this.#areas.isKnown(area) ? undefined : () => this.#read(area) };
  }

  #installingJob(name: string, state: KernelState): Job {
    const areas = areasOf(state);
    const unknown = areas.find((area) => !this.#areas.isKnown(area));
    if (unknown) return { name, areas, run: () => this.#read(unknown) };
    const isInstalled = this.#tried.get(name)?.state === state && !this.#disturbed.has(name);
    return { name, areas, run: isInstalled ? undefined : () => this.#install(name, state) };
  }

  async #read(area: KernelArea): Promise<void> {
    const { send, clock, after } = this.options;
    await after;
    const content = await this.#areas.read(area);
    if (!this.#order.reads.includes(area)) return;
    send({ type: "kernel-found", found: { [area]: content } as FoundAreas });
    // Core may want something else now.
    await sleep(clock, 0, this.#stopped.signal);
  }

  async #install(part: string, state: KernelState): Promise<void> {
    const order = this.#order;
    this.#disturbed.delete(part);
    this.#tried.set(part, { state, result: await this.#areas.install(state) });
    this.#report(this.#order.wanted[part] === state ? this.#order : order);
  }

  #report({ wanted, revision }: KernelOrder): void {
    const parts: Record<string, KernelResult> = {};
    const pending: string[] = [];
    for (const [part, state] of Object.entries(wanted)) {
      const tried = this.#tried.get(part);
      if (tried) parts[part] = tried.result;
      if (tried?.state !== state) pending.push(part);
    }
    this.#reportedRevision = revision;
    this.options.send({ type: "kernel", revision, parts, pending, lacking: [...this.#areas.lacking] });
  }
}
