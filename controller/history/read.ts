import type { HistoryPage, HistoryQuery } from "#core/report/mod.ts";
import type { Connection } from "#k8s/mod.ts";
import { readIncidents } from "../incidents/mod.ts";
import { outageRows } from "./outage_rows.ts";
import { decodeHistory, historyFormat } from "./sharing.ts";
import { HistoryStore } from "./store.ts";

/** Reads the stored history for a command, which reaches only the API server. The result answers the same queries as a controller. */
export async function readHistory(connection: Connection): Promise<(query: HistoryQuery) => HistoryPage> {
  const [{ text }, { record }] = await Promise.all([
    historyFormat.read(connection.client, connection.namespace),
    readIncidents(connection),
  ]);
  const store = new HistoryStore(undefined);
  store.addAll(decodeHistory(text));
  store.setOutages(outageRows(record.outages));
  return (query) => store.query(query);
}
