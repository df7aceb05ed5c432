import type { HistoryPage, HistoryQuery } from "#core/report/mod.ts";
import { type Connection, errorMessage } from "#k8s/mod.ts";
import { readIncidents } from "../incidents/mod.ts";
import { incidentEntries } from "./incident_entries.ts";
import { HistoryStore } from "./store.ts";
import { decodeEntries, type HistoryFormat, knownEntries, olderFormat, recentFormat } from "./stored.ts";

/**
 * Reads the stored history for a command, which reaches only the API server. The result answers the same queries as a controller. It
 * calls `warn` for a ConfigMap that cannot be read, and throws only if none can.
 */
export async function readHistory(
  connection: Connection,
  warn: (message: string) => void = () => {},
): Promise<(query: HistoryQuery) => HistoryPage> {
  const entriesIn = async (format: HistoryFormat) =>
    knownEntries(decodeEntries(format, (await format.read(connection.client, connection.namespace)).text));
  const recent = entriesIn(recentFormat);
  // Entries move from the recent ones to the older ones, so this order misses none.
  const older = recent.catch(() => {}).then(() => entriesIn(olderFormat));
  const incidents = readIncidents(connection).then(({ record }) => incidentEntries(record));
  const results = await Promise.allSettled([older, recent, incidents]);
  const errors = results.flatMap((result) => (result.status === "rejected" ? result.reason : []));
  if (errors.length === results.length) throw errors[1];
  for (const error of errors) warn(errorMessage(error));
  const [olderEntries = [], recentEntries = [], derived = []] = results.map((result) =>
    result.status === "fulfilled" ? result.value : [],
  );
  const store = new HistoryStore(undefined);
  store.addStored([...olderEntries, ...recentEntries]);
  store.setDerived(derived);
  return (query) => store.query(query);
}
