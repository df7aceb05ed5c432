/* Limits the memory that the speakers' histories of address changes take, in a speaker and in the controller. */
import type { SteadyMs } from "#core/time/mod.ts";
import type { HistoryEntry, SpeakerState } from "./shapes/mod.ts";

/** An entry grows for at most 30 seconds, and the controller records it and its incident within seconds after that. */
const keptMs = 120_000;

/** The ids start again when the speaker or its feature "history" restarts, so an id alone does not identify an entry. */
type EntryName = Pick<HistoryEntry, "id" | "startedAt">;

/** Returns an equal entry that stores its addresses as one text, which is several times smaller than a list of texts. */
export function packedEntry({ addresses, ...rest }: HistoryEntry): HistoryEntry {
  if (addresses.length < 4) return { ...rest, addresses };
  const text = JSON.stringify(addresses);
  return {
    ...rest,
    get addresses(): string[] {
      return JSON.parse(text);
    },
  };
}

/**
 * Removes the history entries that the controller has had time to record from one speaker's reports. The controller then has each
 * entry only in its own history, whose limits do not depend on the number of nodes. A removed entry stays out when the speaker sends
 * its whole state again, so it is not recorded twice.
 */
export class RecentHistory {
  /** When each entry arrived that was the newest at that time, the oldest first. */
  #arrivals: (EntryName & { at: SteadyMs })[] = [];
  #lastRemoved: EntryName | undefined;

  /** `isWhole` says that the speaker has sent its whole state, as it does after a restart, and not only its changes. */
  trim(report: SpeakerState, isWhole: boolean, now: SteadyMs): SpeakerState {
    const { history } = report;
    if (!history) return report;
    if (isWhole) this.#forgetOtherRuns(history);
    const { id: knownId = -1 } = this.#arrivals.at(-1) ?? this.#lastRemoved ?? {};
    const [newest] = history.filter(({ id }) => id > knownId).sort((a, b) => b.id - a.id);
    if (newest) this.#arrivals.push({ id: newest.id, startedAt: newest.startedAt, at: now });
    while (now - (this.#arrivals[0]?.at ?? now) >= keptMs) this.#lastRemoved = this.#arrivals.shift();
    return { ...report, history: history.filter(({ id }) => id > (this.#lastRemoved?.id ?? -1)) };
  }

  #forgetOtherRuns(history: readonly HistoryEntry[]): void {
    const isListed = (name: EntryName | undefined): boolean =>
      history.some(({ id, startedAt }) => id === name?.id && startedAt === name.startedAt);
    this.#arrivals = this.#arrivals.filter(isListed);
    if (!isListed(this.#lastRemoved)) this.#lastRemoved = undefined;
  }
}
