/** @jsxImportSource hono/jsx */

import type { JSX } from "hono/jsx/jsx-runtime";
import { safeModeName } from "#core/cluster/mod.ts";
import type { SafeModeSummary } from "#core/report/mod.ts";
import { HiddenFields } from "../actions/change_button.tsx";
import { region } from "../hx.ts";
import { Lines, MarkLine } from "../parts/blocks.tsx";
import { Mark, SpeakerLink } from "../parts/inline.tsx";
import { column, ListTable } from "../parts/table.tsx";
import { safeModePath } from "../paths.ts";
import { may, ownNamespace, t, words } from "../reader.ts";
import { SafeModeCommand, SafeModeScope } from "./parts.tsx";

/** Whether safe mode is on, the control that changes it, and what the speakers report in it. */
export function SafeModeRegion({ safeMode }: { safeMode: SafeModeSummary | undefined }): JSX.Element {
  return (
    <div {...region("safe-mode", safeModePath, ["speakers"])} class="stack">
      {safeMode ? (
        <SpeakerProgress {...safeMode} />
      ) : (
        <MarkLine kind="calm" tone="idle" word={`${t("safeMode.isOff")}.`} text={t("safeMode.hint")} />
      )}
      <div>
        <div class="actions">
          <PreviewButton isOn={!safeMode} />
        </div>
        <SafeModeCommand isOn={!safeMode} />
      </div>
      {safeMode && <KeptTable kept={safeMode.kept} />}
      <SafeModeScope />
    </div>
  );
}

/** `isOn` is the state that the button leads to. */
function PreviewButton({ isOn }: { isOn: boolean }): JSX.Element {
  if (!may(isOn ? "patch" : "delete", { kind: "ConfigMap", name: safeModeName }))
    return <p class="muted">{t("safeMode.forbidden", { name: safeModeName, namespace: ownNamespace() })}</p>;
  return (
    <form class="inline" method="post" action={safeModePath}>
      <HiddenFields fields={{ isOn: String(isOn) }} />
      <button type="submit">{t(isOn ? "safeMode.enter" : "safeMode.leave")}</button>
    </form>
  );
}

function SpeakerProgress({ entered, unfinished, unknown }: SafeModeSummary): JSX.Element {
  const count = unfinished.length + unknown.length;
  if (count === 0)
    return (
      <MarkLine kind="calm" tone="info" word={t("safeMode.speakers.entered", { count: entered.length })} />
    );
  return (
    <div class="calm notes">
      <Mark tone="warning" word={t("safeMode.speakers.outside", { count })} />
      <NodeNote nodes={unfinished} text={t("safeMode.speakers.unfinished")} />
      <NodeNote nodes={unknown} text={t("safeMode.speakers.unknown")} />
    </div>
  );
}

function NodeNote({ nodes, text }: { nodes: readonly string[]; text: string }): JSX.Element | null {
  if (nodes.length === 0) return null;
  return (
    <div>
      <NodeLinks nodes={nodes} />
      <p class="muted">{text}</p>
    </div>
  );
}

function KeptTable({ kept }: Pick<SafeModeSummary, "kept">): JSX.Element {
  return (
    <ListTable<SafeModeSummary["kept"][number]>
      section="kept"
      caption={t("safeMode.kept.title")}
      rows={kept}
      empty={<p class="calm">{t("safeMode.kept.none")}</p>}
      columns={[
        column.header(t("safeMode.kept.feature"), 12, ({ feature }) => feature),
        column.long(t("safeMode.kept.nodes"), "rest", ({ nodes }) => <NodeLinks nodes={nodes} />),
        column.long(t("safeMode.kept.tables"), 17, ({ tables }) =>
          tables.length > 0 ? <Lines items={tables.map((name) => <code>{name}</code>)} /> : "–",
        ),
        column.number(t("safeMode.kept.routes"), 9, ({ routes }) => words.number(routes)),
        column.number(t("safeMode.kept.rules"), 11, ({ routingRules }) => words.number(routingRules)),
      ]}
    />
  );
}

function NodeLinks({ nodes }: { nodes: readonly string[] }): JSX.Element {
  return <p>{nodes.map((node, index) => [index > 0 && ", ", <SpeakerLink node={node} />])}</p>;
}
