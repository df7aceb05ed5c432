import type { DataPlaneAction, DataPlaneEvent, OwnedAddress } from "#core/speaker/mod.ts";
import { AnswerPieces } from "../../../speaker/data_plane/answer_pieces.ts";
import type { DataPlane } from "../../../speaker/data_plane/mod.ts";

/**
 * The main thread's end of a data plane without a network: it confirms announcements, and counts what would
 * start a gratuitous burst: a new address, or one to announce again.
 */
export class SilentDataPlane {
  readonly #listeners = new Set<(report: DataPlaneEvent) => void>();
  readonly #changes = new AnswerPieces();
  readonly owned = new Set<string>();
  bursts = 0;
  releases = 0;
  #isSettled = false;

  constructor(private readonly now: () => number) {}

  /** As the speaker knows it. */
  get face(): DataPlane {
    return this as unknown as DataPlane;
  }

  onEvent(listener: (report: DataPlaneEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  send(action: DataPlaneAction): void {
    if (action.do === "answer") this.#answer(action.addresses, action.losses);
    if (action.do === "announce-again") for (const address of action.addresses) this.#announce(address);
    if (action.do !== "set-ring" || this.#isSettled) return;
    this.#isSettled = true;
    this.#report({ type: "ring-ready", at: this.now() });
  }

  async stop(): Promise<void> {}

  #answer(addresses: OwnedAddress[], losses: number): void {
    for (const { wanted, unwanted } of this.#changes.take(addresses, losses)) {
      for (const { address } of wanted) this.#announce(address);
      for (const address of unwanted) if (this.owned.delete(address)) this.releases++;
    }
  }

  #announce(address: string): void {
    this.bursts++;
    this.owned.add(address);
    const interfaces = [{ name: "eth0", mac: "02:00:00:00:00:01" }];
    this.#report({ type: "announced", address, interfaces: interfaces as never, at: this.now() });
  }

  /** Never within the command, as with a worker. */
  #report(report: DataPlaneEvent): void {
    setImmediate(() => {
      for (const listener of this.#listeners) listener(report);
    });
  }
}
