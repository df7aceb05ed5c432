/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { JSX } from "hono/jsx/jsx-runtime";
import { safeModeName } from "#core/cluster/mod.ts";
import type { SafeModeSummary } from "#core/report/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { HiddenFields } from "../actions/change_button.tsx";
import { postTo, region } from "../hx.ts";
import { Code, Lines, MarkLine, Section } from "../parts/blocks.tsx";
import { Mark, SpeakerLink } from "../parts/inline.tsx";
import { column, ListTable } from "../parts/table.tsx";
import { safeModePath } from "../paths.ts";
import { may, ownNamespace, t, words } from "../reader.ts";

/** Whether safe mode is on, the control that changes it, and what the speakers report in it. */
export function SafeModeRegion({ safeMode }: { safeMode: SafeModeSummary | undefined }): JSX.Element {
  return (
    <div {...region("safe-mode", safeModePath, ["speakers"])} class="stack">
      {safeMode ? (
        <SpeakerProgress {...safeMode} />
      ) : (
        <MarkLine kind="calm" tone="idle" word={`${t("safeMode.isOff")}.`} text={t("safeMode.hint")} />
      )}
      <PreviewButton isOn={!safeMode} />
      {safeMode && <KeptTable kept={safeMode.kept} />}
      <SafeModeScope />
      <SafeModeCommand isOn={!safeMode} />
    </div>
  );
}

/** `isOn` is the state that the button leads to. */
function PreviewButton({ isOn }: { isOn: boolean }): JSX.Element {
  if (!may(isOn ? "patch" : "delete", { kind: "ConfigMap", name: safeModeName }))
    return <p>{t("safeMode.forbidden", { name: safeModeName, namespace: ownNamespace() })}</p>;
  return (
    <form {...postTo(safeModePath)}>
      <HiddenFields fields={{ isOn: String(isOn) }} />
      <button type="submit" class="primary">
        {t(isOn ? "safeMode.enter" : "safeMode.leave")}
      </button>
    </form>
  );
}

function SpeakerProgress(summary: SafeModeSummary): JSX.Element {
  const outside = (["unfinished", "unknown"] as const).filter((state) => summary[state].length > 0);
  const count = summary.unfinished.length + summary.unknown.length;
  const entered = t("safeMode.speakers.entered", { count: summary.entered.length });
  return (
    <div class="calm">
      <Mark
        tone={count ? "warning" : "info"}
        word={count ? t("safeMode.speakers.outside", { count }) : entered}
      />
      {outside.map((state) => (
        <p>{[nodeLinks(summary[state]), ": ", t(`safeMode.speakers.${state}`)]}</p>
      ))}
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
        column.long(t("safeMode.kept.nodes"), "rest", ({ nodes }) => nodeLinks(nodes)),
        column.long(t("safeMode.kept.tables"), 17, ({ tables }) =>
          tables.length > 0 ? <Lines items={tables.map((name) => <code>{name}</code>)} /> : "–",
        ),
        column.number(t("safeMode.kept.routes"), 9, ({ routes }) => words.number(routes)),
        column.number(t("safeMode.kept.rules"), 11, ({ routingRules }) => words.number(routingRules)),
      ]}
    />
  );
}

function nodeLinks(nodes: readonly string[]): Child {
  return nodes.map((node, index) => [index > 0 && ", ", <SpeakerLink node={node} />]);
}

/** The command that has the same effect as the console's button. */
export function SafeModeCommand({ isOn }: { isOn: boolean }): JSX.Element {
  return (
    <Section name="command" title={t("safeMode.command")}>
      <Code
        text={shell`kubectl ${isOn ? "create" : "delete"} configmap ${safeModeName} -n ${ownNamespace()}`}
      />
    </Section>
  );
}

const scope = {
  off: ["off.checks", "off.cordons", "off.failover", "off.forwarding", "off.pods"],
  stays: ["stays.metallb", "stays.features", "stays.annotations"],
} as const;

export function SafeModeScope(): JSX.Element {
  return (
    <div class="columns">
      {(["off", "stays"] as const).map((name) => (
        <Section name={name} title={t(`safeMode.${name}.title`)}>
          <ul class="calm sentences">
            {scope[name].map((what) => (
              <li>{t(`safeMode.${what}`)}</li>
            ))}
          </ul>
        </Section>
      ))}
    </div>
  );
}
