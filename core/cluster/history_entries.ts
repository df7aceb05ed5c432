/* Limits the memory that the speakers' histories of address changes take, in a speaker and in the controller. */
import type { HistoryEntry, SpeakerState } from "./shapes/mod.ts";

/** The controller records an entry at once, and its incident within a minute. */
export const recordedWithinMs = 120_000;

/** Returns an equal entry that stores each of its lists as one text, which is several times smaller than a list of texts. */
export function packedEntry(entry: HistoryEntry): HistoryEntry {
  const { addresses, services, ...rest } = entry;
  if (addresses.length < 4) return entry;
  const texts = { addresses: addresses.join(" "), services: services?.join(" ") };
  return {
    ...rest,
    get addresses(): string[] {
      return texts.addresses.split(" ");
    },
    get services(): string[] | undefined {
      return texts.services?.split(" ");
    },
  };
}

/** Leaves out the entries that the controller has recorded long ago, so that its memory does not grow with the number of nodes. */
export function withRecentHistory(report: SpeakerState): SpeakerState {
  const { history, reportedAt = 0 } = report;
  return { ...report, history: history?.filter(({ at }) => reportedAt - at < recordedWithinMs) };
}
