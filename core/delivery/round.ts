import { neighbourPort, triesMax } from "./messages.ts";
import type { Tally, TrialResult, Tries } from "./types.ts";

export interface CheckRequest {
  readonly id: number;
  /** The node that should send the tries; undefined: this one. */
  readonly by: string | undefined;
  readonly tries: readonly Tries[];
}

/** What one node sends to one target. */
export type RoundPart = Tries & Pick<CheckRequest, "by">;

/** One check of one row. It yields the parts of each round, and gets their tallies; none for a message that was lost. */
export type Trial<Result = TrialResult> = Generator<(RoundPart | undefined)[], Result, (Tally | undefined)[]>;

/** The requests of the current round, and their results. */
export class Round {
  readonly tallies = new Map<RoundPart | undefined, Tally | undefined>();
  readonly #awaited = new Map<number, readonly RoundPart[]>();
  #count = 0;
  /** Of all rounds, as their senders report them. */
  syns = 0;

  /** A request has tries of one node, and either SYNs or questions by ARP and NDP. Earlier results are too late. */
  begin(parts: readonly RoundPart[]): CheckRequest[] {
    this.#awaited.clear();
    this.tallies.clear();
    const requests: CheckRequest[] = [];
    for (const own of Map.groupBy(
      parts,
      ({ by, target }) => `${by} ${target.port === neighbourPort}`,
    ).values())
      while (own.length > 0) {
        const id = this.#count++ % 2 ** 30;
        const tries = own.splice(0, triesMax);
        this.#awaited.set(id, tries);
        requests.push({ id, by: tries[0]?.by, tries });
      }
    return requests;
  }

  /** True if it was the round's last result. */
  result(id: number, tallies: readonly Tally[]): boolean {
    for (const [index, part] of this.#awaited.get(id)?.entries() ?? []) {
      this.tallies.set(part, tallies[index]);
      this.syns += Math.min(part.syns, tallies[index]?.sent ?? 0);
    }
    return this.#awaited.delete(id) && this.#awaited.size === 0;
  }
}
