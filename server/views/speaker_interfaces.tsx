/** @jsxImportSource hono/jsx */

import type { SpeakerInterface } from "#core/cluster/mod.ts";
import type { SpeakerDetail } from "#core/report/mod.ts";
import { messagesEn } from "../i18n/messages/mod.ts";
import type { MessageKey } from "../i18n/mod.ts";
import { column, ListTable } from "./parts/list_table.tsx";
import { Mark } from "./parts/mark.tsx";
import { t } from "./reader.ts";

/** The node's interfaces, and why some are not used. */
export function SpeakerInterfaces({ speaker: { interfaces } }: { speaker: SpeakerDetail }) {
  return (
    <section aria-labelledby="interfaces-title">
      <h2 id="interfaces-title">{t("speaker.interfaces")}</h2>
      {interfaces.length === 0 ? (
        <p class="muted">{t("speaker.interfacesNone")}</p>
      ) : (
        <ListTable<SpeakerInterface>
          caption={t("speaker.interfaces")}
          rows={interfaces}
          rowAttributes={({ name }) => ({ id: `interface:${name}` })}
          columns={[
            column.state(t("column.state"), 15, (one) => (
              <Mark tone={one.isUsable ? "good" : "idle"} word={t(stateKey(one))} />
            )),
            column.header(t("speaker.interface"), 12, ({ name }) => name),
            column.address(t("speaker.mac"), 12, ({ mac }) => mac || "–"),
            column.address(t("speaker.addresses"), "rest", ({ addresses }) => addresses.join(", ") || "–"),
          ]}
        />
      )}
    </section>
  );
}

type StateKey = Extract<MessageKey, `speaker.unusable.${string}`> | "speaker.usable";

function stateKey({ isUsable, unusable }: SpeakerInterface): StateKey {
  if (isUsable) return "speaker.usable";
  const key = `speaker.unusable.${unusable}`;
  return isStateKey(key) ? key : "speaker.unusable.other";
}

/** A newer speaker may report a reason that this version has no text for. */
function isStateKey(key: string): key is StateKey {
  return Object.hasOwn(messagesEn, key);
}
