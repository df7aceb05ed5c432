/** @jsxImportSource hono/jsx */
import { type Edit, fieldLines, undoOf } from "#core/history/mod.ts";
import type { HistoryRow } from "#core/report/mod.ts";
import type { Words } from "../../i18n/mod.ts";
import { ChangeButton, mayChange } from "../actions/change_button.tsx";

interface EditProps {
  row: HistoryRow;
  edit: Edit;
  words: Words;
}

/** With more fields the difference is folded. */
const openMax = 6;

/** A change's fields before and after, and the button that leads to the preview of its reversal. */
export function EditDetails({ row, edit, words }: EditProps) {
  const count = edit.fields.length + (edit.more ?? 0);
  const difference = <Difference edit={edit} words={words} />;
  return (
    <div class="edit">
      {count > openMax ? (
        <details>
          <summary>{words.t("history.fields", { count })}</summary>
          {difference}
        </details>
      ) : count > 0 ? (
        difference
      ) : null}
      <UndoButton row={row} edit={edit} words={words} />
    </div>
  );
}

function Difference({ edit, words: { t } }: Omit<EditProps, "row">) {
  return (
    <dl>
      {edit.fields.map(fieldLines).map(({ name, removed, added }) => (
        <>
          <dt>{name}</dt>
          <dd>
            {removed.map((text) => (
              <del>
                <span aria-hidden="true">− </span>
                <span class="visually-hidden">{t("history.before")} </span>
                <bdi>{text}</bdi>
              </del>
            ))}
            {added.map((text) => (
              <ins>
                <span aria-hidden="true">+ </span>
                <span class="visually-hidden">{t("history.after")} </span>
                <bdi>{text}</bdi>
              </ins>
            ))}
          </dd>
        </>
      ))}
    </dl>
  );
}

function UndoButton({ row, edit, words: { t } }: EditProps) {
  const undo = undoOf(row.kind, edit);
  if (undo.what === "impossible") return <p class="muted">{t(`history.lacks.${undo.lacks}`)}</p>;
  if (!mayChange(undo)) return null;
  return (
    <div class="actions">
      <ChangeButton
        change={undo}
        label={t("history.undo")}
        about={`${edit.object.kind} ${edit.object.name}`}
      />
      {row.isChangedAgain ? <span class="muted">{t("history.changedAgain")}</span> : null}
    </div>
  );
}
