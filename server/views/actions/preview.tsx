/** @jsxImportSource hono/jsx */

import type { Owner } from "#core/report/mod.ts";
import type { Preview } from "../../ports.ts";
import { Code, Crumb, Heading, MarkLine, Section } from "../parts/blocks.tsx";
import { Mark, MarkedNotes, Quoted } from "../parts/inline.tsx";
import { objectPath } from "../paths.ts";
import { t } from "../reader.ts";
import { HiddenFields, RequestId, ShowAgain } from "./change_button.tsx";
import { EffectList } from "./effects.tsx";
import { NoteText } from "./refusal.tsx";

export interface PreviewProps {
  preview: Preview;
  /** It replaces a preview that the user has confirmed. */
  isOutdated?: boolean;
  /** The fields of the form that led here, which Cancel restores. They are absent if a button led here. */
  input?: Record<string, string>;
}

/** The effects of a change with a button to apply it, or the text to copy if the object has a source elsewhere. */
export function PreviewPage({ preview, isOutdated, input }: PreviewProps) {
  const { target, owner, warnings, lines, text, effects, outcome, change, isIneffective } = preview;
  const { kind, name } = target;
  const isNew = change.what === "create";
  const back = isNew ? "/configuration" : objectPath(target);
  const isChanged = change.what === "delete" || lines.some(({ is }) => is !== "same");
  const textOf = (warning: Preview["warnings"][number]) =>
    typeof warning === "string" ? <Quoted text={warning} /> : <NoteText note={warning} />;
  return (
    <>
      <Crumb href={back} label={isNew ? t("configuration.heading") : <bdi>{name}</bdi>} />
      <Heading title={t(`preview.${change.what === "patch" ? "replace" : change.what}`, { kind, name })} />
      <div class="stack">
        {isOutdated ? (
          <p class="calm" role="alert">
            <Mark tone="warning" word={t("preview.changed")} />
          </p>
        ) : null}
        {isIneffective ? <MarkLine kind="calm" tone="critical" word={t("preview.ineffective")} /> : null}
        {owner === undefined ? null : <OwnerNote owner={owner} />}
        <EffectList effects={effects} hasWarnings={warnings.length > 0} />
        {warnings.length === 0 ? null : (
          <Section name="warnings" title={t("preview.warnings")}>
            <MarkedNotes notes={warnings.map((one) => ["warning", t("severity.warning"), textOf(one)])} />
          </Section>
        )}
        <Section name="diff" title={t("preview.diff")}>
          {isChanged ? <Diff lines={lines} /> : <p class="calm">{t("preview.same")}</p>}
        </Section>
        {owner === undefined ? null : (
          <Section name="copy" title={t("preview.copy")}>
            <Code text={text} />
          </Section>
        )}
        <form class="toolbar" method="post" action={owner === undefined ? "/apply" : "/preview"}>
          <HiddenFields fields={{ change: JSON.stringify(change), outcome, ...input }} />
          <RequestId />
          {isChanged && owner === undefined ? <ApplyButton {...preview} /> : null}
          {input === undefined ? (
            <a class="button" href={back}>
              {t("preview.cancel")}
            </a>
          ) : (
            <button type="submit" formaction="/preview" name="cancel" value="true">
              {t("preview.cancel")}
            </button>
          )}
          <ShowAgain path="/preview" />
        </form>
      </div>
    </>
  );
}

function ApplyButton({ change, isIneffective }: Preview) {
  const label =
    change.what === "delete" ? "preview.delete.do" : isIneffective ? "preview.anyway" : "preview.do";
  return (
    <button type="submit" class={label === "preview.do" ? "primary" : "danger"}>
      {t(label)}
    </button>
  );
}

const signs = { same: " ", added: "+", removed: "−" } as const;
/** Unchanged lines shown around a change. */
const context = 3;
const shownLinesMax = 500;

function Diff({ lines }: { lines: Preview["lines"] }) {
  const near = [...lines.entries()].filter(([index]) =>
    lines.slice(Math.max(0, index - context), index + context + 1).some(({ is }) => is !== "same"),
  );
  const leftOut = near.slice(shownLinesMax).map(([, { is }]) => is);
  const count = (wanted: string): number => leftOut.filter((is) => is === wanted).length;
  return (
    <>
      <pre class="diff">
        {near.slice(0, shownLinesMax).map(([index, line], place) => (
          <>
            <DiffLine {...line} />
            {(near[place + 1]?.[0] ?? lines.length) > index + 1 ? <code class="muted">…</code> : null}
          </>
        ))}
      </pre>
      {leftOut.length === 0 ? null : (
        <p class="muted">{t("preview.moreLines", { added: count("added"), removed: count("removed") })}</p>
      )}
    </>
  );
}

function DiffLine({ text, is }: Preview["lines"][number]) {
  return (
    <code data-is={is}>
      <span aria-hidden="true">{signs[is]} </span>
      {is === "same" ? null : (
        <span class="visually-hidden">{t(is === "added" ? "preview.added" : "preview.removed")} </span>
      )}
      {text}
    </code>
  );
}

/** Shown if the object has a source outside the cluster, where it should be changed. */
export function OwnerNote({ owner }: { owner: Owner }) {
  return (
    <p class="calm owner">
      <Mark tone="warning" word={t("owner.title", { by: owner.by })} />{" "}
      <span>{t("owner.hint", { by: owner.by, name: owner.name })}</span>
    </p>
  );
}
