/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { foreignText } from "../../i18n/foreign_text.ts";
import type { Change, FieldNote } from "../../ports.ts";
import type { ShownRefusal } from "../../routes/other_writers.ts";
import { Quoted } from "../parts/inline.tsx";
import { objectPath } from "../paths.ts";
import { t, words } from "../reader.ts";
import { ChangeButton } from "./change_button.tsx";

/** The field of a form that shows a path of the object. */
export type FieldAt = (path: string) => { id: string; label: string; place: number } | undefined;

interface RefusalProps {
  refusal: ShownRefusal;
  fieldAt?: FieldAt;
}

/** Why nothing was changed. A fault that has a field is only linked here. */
export function RefusalNote({ refusal, fieldAt }: RefusalProps) {
  const { code, message, faults = [], conflicts = [], deletedBy } = refusal;
  const fields = new Map(
    faults
      .flatMap(({ path }) => fieldAt?.(path) ?? [])
      .sort((a, b) => a.place - b.place)
      .map(({ id, label }) => [id, label]),
  );
  const title = faults.length > 0 ? "refused.faults" : (`refused.${code}` as const);
  return (
    <div id="refusal" class="refusal" role="alert" tabindex={-1}>
      <p>
        <strong>{t(title)}</strong> {deletedBy && t("conflict.deleted", { who: deletedBy })}
      </p>
      {faults.length + conflicts.length > 0 ? (
        <ul>
          {Array.from(fields, ([id, label]) => (
            <li>
              <a href={`#${id}`}>{label}</a>
            </li>
          ))}
          {faults
            .filter(({ path }) => !fieldAt?.(path))
            .map((fault) => (
              <li>
                <NoteText note={fault} />
              </li>
            ))}
          {conflicts.map(({ path, value, user, manager }) => (
            <li>
              {t(value === undefined ? "conflict.removed" : "conflict.changed", {
                who: user ?? manager ?? t("conflict.somebody"),
                field: fieldAt?.(path)?.label ?? path,
              })}
              {value === undefined ? null : <pre>{valueLines(value)}</pre>}
            </li>
          ))}
        </ul>
      ) : (
        message && (
          <p lang="en">
            <Quoted text={message} />
          </p>
        )
      )}
      {conflicts.length > 0 && fieldAt ? <p>{t("conflict.kept")}</p> : null}
    </div>
  );
}

const linesMax = 20;

/** A list has one item on each line, as in the form. */
function valueLines(value: unknown): string {
  const lines = (Array.isArray(value) && value.length > 0 ? value : [value]).flatMap((item) =>
    (typeof item === "string" ? item : JSON.stringify(item)).split("\n"),
  );
  return [
    ...lines.slice(0, linesMax).map((line) => foreignText(line)),
    ...(lines.length > linesMax ? ["…"] : []),
  ].join("\n");
}

function NoteText({ note: { path, why } }: { note: FieldNote }) {
  return (
    <span class="quoted">
      {path && (
        <>
          <code>{foreignText(path)}</code>:{" "}
        </>
      )}
      {words.reason(why)}
    </span>
  );
}

/** What is wrong with one field. The field names it in `aria-describedby`. */
export function FieldError({ id, sentences }: { id: string; sentences: readonly string[] }) {
  if (sentences.length === 0) return null;
  return (
    <div id={`${id}-error`} class="error">
      {sentences.map((sentence) => (
        <p>{sentence}</p>
      ))}
    </div>
  );
}

interface RefusalPageProps extends RefusalProps {
  change?: Change;
  /** Where Cancel leads if the change has no object with a page. */
  back?: string;
  children?: Child;
}

/** For a change that came from a button, and so has no form to go back to. */
export function RefusalPage({ refusal, change, back = "/", children }: RefusalPageProps) {
  const ofStored = change?.what === "create" ? undefined : change;
  return (
    <div class="stack">
      <RefusalNote refusal={refusal} />
      {children}
      <div class="toolbar">
        {ofStored && refusal.opened ? (
          <ChangeButton change={{ ...ofStored, opened: refusal.opened }} label={t("conflict.again")} />
        ) : null}
        <a class="button" href={ofStored && refusal.code !== "missing" ? objectPath(ofStored.target) : back}>
          {t("preview.cancel")}
        </a>
      </div>
    </div>
  );
}
