/** @jsxImportSource hono/jsx */

import type { AddressTraffic, SpeakerInterface } from "#core/cluster/mod.ts";
import type { ReportedSpeaker } from "#core/report/mod.ts";
import { messagesEn } from "../i18n/messages/mod.ts";
import { MarkLine } from "./parts/blocks.tsx";
import { Mark, Sentence } from "./parts/inline.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { t, words } from "./reader.ts";

interface Props {
  speaker: ReportedSpeaker;
}

/** What a drain does to open connections, or how many still depend on the drained node. */
export function DrainedConnections({ speaker }: Props) {
  const { isDraining, stillReceives, connections, keepConnectionsMs } = speaker;
  if (stillReceives) {
    const text = <Sentence text={words.reason(stillReceives)} />;
    return <MarkLine kind="calm" tone="warning" word={t("speaker.notDrained")} text={text} />;
  }
  if (connections !== undefined) {
    const word =
      connections === 0 ? t("speaker.noConnections") : t("speaker.connections", { count: connections });
    return <MarkLine kind="calm" tone={connections === 0 ? "good" : "warning"} word={word} />;
  }
  if (isDraining) return null;
  if (speaker.isInSafeMode) return <p>{t("speaker.drainInSafeMode")}</p>;
  return (
    <p>
      {keepConnectionsMs
        ? t("speaker.drainKeeps", { duration: words.duration(keepConnectionsMs) })
        : t("speaker.drainCuts")}
    </p>
  );
}

const columns = ["connections", "bytesReceived", "bytesSent", "packetsPassedOn"] as const;

/** The node's busiest addresses. */
export function SpeakerTraffic({ speaker: { traffic = [] } }: Props) {
  return (
    <ListTable<AddressTraffic>
      section="traffic"
      isFolded
      caption={t("speaker.traffic")}
      rows={traffic}
      rowAttributes={({ address }) => ({ id: `traffic:${address}` })}
      columns={[
        column.addressHeader(t("column.address"), "rest", ({ address }) => address),
        ...columns.map((name) =>
          column.number<AddressTraffic>(t(`speaker.traffic.${name}`), 12, (row) => words.number(row[name])),
        ),
      ]}
    />
  );
}

/** The node's interfaces, and why some are not used. */
export function SpeakerInterfaces({ speaker: { interfaces } }: { speaker: ReportedSpeaker }) {
  return (
    <ListTable<SpeakerInterface>
      section="interfaces"
      caption={t("speaker.interfaces")}
      rows={interfaces}
      rowAttributes={({ name }) => ({ id: `interface:${name}` })}
      isFolded
      columns={[
        column.state(t("column.state"), 15, (one) => (
          <Mark tone={one.isUsable ? "good" : "idle"} word={stateText(one)} />
        )),
        column.header(t("speaker.interface"), 12, ({ name }) => name),
        column.address(t("speaker.mac"), 12, ({ mac }) => mac || "–"),
        column.address(t("speaker.addresses"), "rest", ({ addresses }) => addresses.join(", ") || "–"),
      ]}
    />
  );
}

function stateText({ isUsable, unusable }: SpeakerInterface): string {
  if (isUsable) return t("speaker.usable");
  const key = `speaker.unusable.${unusable}` as "speaker.unusable.other";
  // A newer speaker may report a reason that this version has no text for.
  return t(key in messagesEn ? key : "speaker.unusable.other");
}
