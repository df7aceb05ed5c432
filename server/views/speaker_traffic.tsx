/** @jsxImportSource hono/jsx */

import type { SpeakerDetail } from "#core/report/mod.ts";
import { Mark } from "./parts/mark.tsx";
import { Table } from "./parts/table.tsx";
import { t, words } from "./reader.ts";

interface Props {
  speaker: SpeakerDetail;
}

/** What a drain does to open connections, or how many still depend on the drained node. */
export function DrainedConnections({ speaker: { isDraining, connections, keepConnectionsMs } }: Props) {
  if (connections !== undefined) {
    const word =
      connections === 0 ? t("speaker.noConnections") : t("speaker.connections", { count: connections });
    return (
      <p class="calm">
        <Mark tone={connections === 0 ? "good" : "warning"} word={word} />
      </p>
    );
  }
  if (isDraining) return null;
  return (
    <p class="muted">
      {keepConnectionsMs
        ? t("speaker.drainKeeps", { duration: words.duration(keepConnectionsMs) })
        : t("speaker.drainCuts")}
    </p>
  );
}

const columns = ["connections", "bytesReceived", "bytesSent", "packetsPassedOn"] as const;

/** The node's busiest addresses. */
export function SpeakerTraffic({ speaker: { traffic = [] } }: Props) {
  if (traffic.length === 0) return null;
  return (
    <section aria-labelledby="traffic-title">
      <h2 id="traffic-title">{t("speaker.traffic")}</h2>
      <Table
        caption={t("speaker.traffic")}
        columns={[
          { label: t("speakers.address") },
          ...columns.map((name) => ({ label: t(`speaker.traffic.${name}`), width: 12 as const })),
        ]}
      >
        {traffic.map((row) => (
          <tr id={`traffic:${row.address}`}>
            <th scope="row" class="address">
              {row.address}
            </th>
            {columns.map((name) => (
              <td class="number" data-label={t(`speaker.traffic.${name}`)}>
                {words.number(row[name])}
              </td>
            ))}
          </tr>
        ))}
      </Table>
    </section>
  );
}
