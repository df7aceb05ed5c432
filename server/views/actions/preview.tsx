/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";
import type { Effect, Effects } from "#core/report/mod.ts";
import type { Words } from "../../i18n/mod.ts";
import type { Change, Preview } from "../../ports.ts";
import { Heading } from "../layout.tsx";
import { AnnouncerList } from "../parts/announcers.tsx";
import { Mark } from "../parts/mark.tsx";
import { Quoted } from "../parts/quoted.tsx";
import { ServiceLink } from "../parts/service_link.tsx";
import { Table } from "../parts/table.tsx";
import { objectPath } from "../paths.ts";
import { OwnerNote } from "./owner_note.tsx";

export interface PreviewProps {
  change: Change;
  preview: Preview;
  words: Words;
}

/** The effects of a change with a button to apply it, or the text to copy if the object has a source elsewhere. */
export function PreviewPage({ change, preview, words }: PreviewProps) {
  const { t } = words;
  const { target, owner, warnings, lines, text, effects, resourceVersion } = preview;
  const { kind, name } = target;
  const isChanged = change.what === "delete" || lines.some(({ is }) => is !== "same");
  return (
    <>
      <nav class="crumbs" aria-label={t("crumbs.label")}>
        {change.what === "create" ? (
          <a href="/configuration">{t("configuration.heading")}</a>
        ) : (
          <a href={objectPath(target)}>
            <bdi>{name}</bdi>
          </a>
        )}
      </nav>
      <Heading title={t(`preview.${change.what === "annotate" ? "replace" : change.what}`, { kind, name })} />
      <div class="stack">
        {owner === undefined ? null : <OwnerNote owner={owner} words={words} />}
        <EffectList effects={effects} words={words} />
        {warnings.length === 0 ? null : (
          <section aria-labelledby="warnings-title">
            <h2 id="warnings-title">{t("preview.warnings")}</h2>
            <ul class="calm">
              {warnings.map((warning) => (
                <li>
                  <Mark tone="warning" word={t("severity.warning")} /> <Quoted text={warning} />
                </li>
              ))}
            </ul>
          </section>
        )}
        <section aria-labelledby="diff-title">
          <h2 id="diff-title">{t("preview.diff")}</h2>
          {isChanged ? <Diff lines={lines} words={words} /> : <p class="calm">{t("preview.same")}</p>}
        </section>
        {owner === undefined ? (
          <form class="toolbar" method="post" action="/apply">
            <input type="hidden" name="change" value={JSON.stringify(change)} />
            {resourceVersion === undefined ? null : (
              <input type="hidden" name="version" value={resourceVersion} />
            )}
            {isChanged ? (
              <button type="submit" class={change.what === "delete" ? "danger" : "primary"}>
                {t(change.what === "delete" ? "preview.delete.do" : "preview.do")}
              </button>
            ) : null}
            <a class="button" href={objectPath(target)}>
              {t("preview.cancel")}
            </a>
          </form>
        ) : (
          <section aria-labelledby="copy-title">
            <h2 id="copy-title">{t("preview.copy")}</h2>
            <pre>
              <code>{text}</code>
            </pre>
          </section>
        )}
      </div>
    </>
  );
}

const signs = { same: " ", added: "+", removed: "−" } as const;
/** Unchanged lines shown around a change. */
const context = 3;

function Diff({ lines, words }: { lines: Preview["lines"]; words: Words }) {
  const isNear = lines.map((_, index) =>
    lines.slice(Math.max(0, index - context), index + context + 1).some(({ is }) => is !== "same"),
  );
  return (
    <pre class="diff">
      {lines.map(({ text, is }, index) =>
        isNear[index] ? (
          <code data-is={is}>
            <span aria-hidden="true">{signs[is]} </span>
            {is === "same" ? null : (
              <span class="visually-hidden">
                {words.t(is === "added" ? "preview.added" : "preview.removed")}{" "}
              </span>
            )}
            {text}
          </code>
        ) : isNear[index - 1] ? (
          <code class="muted">…</code>
        ) : null,
      )}
    </pre>
  );
}

export function EffectList({ effects, words }: { effects: Effects; words: Words }) {
  const { t } = words;
  const { addresses, announcers, more, isPartial } = effects;
  return (
    <section aria-labelledby="effects-title">
      <h2 id="effects-title">{t("effects.title")}</h2>
      {addresses.length + announcers.length === 0 ? (
        <p class="calm">
          <Mark tone="good" word={t("effects.none")} />
        </p>
      ) : null}
      <EffectTable
        title={t("effects.addresses")}
        effects={addresses}
        show={(held) => <span class="address">{held.join(", ")}</span>}
        words={words}
      />
      <EffectTable
        title={t("effects.announcers")}
        effects={announcers}
        show={(nodes) => <AnnouncerList announcers={nodes} words={words} />}
        words={words}
      />
      {more === 0 ? null : <p class="muted">{t("effects.more", { count: more })}</p>}
      {isPartial ? <p class="muted">{t("effects.partial")}</p> : null}
    </section>
  );
}

interface EffectTableProps<Has> {
  title: string;
  effects: readonly Effect<Has>[];
  show(has: Has[]): Child;
  words: Words;
}

function EffectTable<Has>({ title, effects, show, words }: EffectTableProps<Has>) {
  if (effects.length === 0) return null;
  const { t } = words;
  return (
    <>
      <h3>{title}</h3>
      <Table
        caption={title}
        columns={[
          { label: t("column.service") },
          { label: t("effects.before"), width: 21 },
          { label: t("effects.after"), width: 21 },
        ]}
      >
        {effects.map(({ service, before, after }) => {
          const [namespace = "", name = ""] = service.split("/");
          return (
            <tr>
              <th scope="row">
                <ServiceLink namespace={namespace} name={name} />
              </th>
              <td data-label={t("effects.before")}>{before.length > 0 ? show(before) : "–"}</td>
              <td data-label={t("effects.after")}>
                {after.length > 0 ? show(after) : <Mark tone="critical" word={t("effects.nothing")} />}
              </td>
            </tr>
          );
        })}
      </Table>
    </>
  );
}
