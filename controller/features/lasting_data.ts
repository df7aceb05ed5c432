import { emptyRecord, type IncidentRecord } from "#core/incidents/mod.ts";
import type { Topic } from "#core/report/mod.ts";
import type { Runtime } from "../context.ts";
import { type HistoryStore, openHistory } from "../history/mod.ts";

/** The data that survives a restart of an optional feature. An exception cannot leave any of it half updated. */
export class LastingData {
  /** The record of the last run of "incidents". Its observed time ends where that run stopped. */
  incidents: IncidentRecord = emptyRecord;
  readonly consoleListeners = new Set<(topic: Topic) => void>();
  isConsoleOpen = false;
  #history: HistoryStore | undefined;

  constructor(
    private readonly runtime: Runtime,
    private readonly historyFile: string | undefined,
  ) {
    runtime.signal.addEventListener("abort", () => this.#history?.close(), { once: true });
  }

  get history(): HistoryStore {
    this.#history ??= openHistory(this.historyFile, this.runtime.log);
    return this.#history;
  }
}
