import { eventually } from "../../support/eventually.ts";
import { LineProcess } from "../../support/line_process.ts";
import { type ProberOrder, type Probes, patienceMs } from "./probe_ledger.ts";

/** Sends ARP requests from `eth0` of a network namespace, and counts those with no answer or several. */
export class ArpProber implements AsyncDisposable {
  readonly #child: LineProcess;
  readonly #everyMs: number;

  constructor(namespace: string, everyMs: number) {
    this.#child = new LineProcess(namespace, `${import.meta.dir}/arp_prober_child.ts`);
    this.#everyMs = everyMs;
  }

  /** Probes these addresses from now on. Returns the results since the last call. */
  async probe(targets: readonly string[]): Promise<Probes> {
    return (await this.#child.ask({ targets, everyMs: this.#everyMs } satisfies ProberOrder)) as Probes;
  }

  async untilAnswered(targets: readonly string[]): Promise<void> {
    const allAnswer = async (): Promise<boolean> => (await this.probe(targets)).silent.length === 0;
    await eventually(`${targets.join(", ")} answer`, allAnswer, 30_000);
  }

  /** Starts the work when every target answers, and probes until it ends. */
  async during(targets: readonly string[], work: () => Promise<unknown>): Promise<Probes> {
    await this.untilAnswered(targets);
    await work();
    await Bun.sleep(patienceMs + 2 * this.#everyMs);
    return this.probe([]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#child.end();
  }
}
