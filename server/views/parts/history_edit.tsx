/** @jsxImportSource hono/jsx */

import { type Edit, fieldLines, undoOf } from "#core/history/mod.ts";
import type { HistoryRow } from "#core/report/mod.ts";
import { ChangeButton, mayChange } from "../actions/change_button.tsx";
import { exists, t } from "../reader.ts";

interface EditProps {
  row: HistoryRow;
  edit: Edit;
}

/** With more fields the difference is folded. */
const openMax = 6;

/** A change's fields before and after, and the button that leads to the preview of its reversal. */
export function EditDetails({ row, edit }: EditProps) {
  const count = edit.fields.length + (edit.more ?? 0);
  const difference = <Difference edit={edit} />;
  return (
    <div class="edit">
      {count > openMax ? (
        <details>
          <summary>{t("history.fields", { count })}</summary>
          {difference}
        </details>
      ) : count > 0 ? (
        difference
      ) : null}
      <UndoButton row={row} edit={edit} />
    </div>
  );
}

function Difference({ edit }: Omit<EditProps, "row">) {
  return (
    <dl>
      {edit.fields.map(fieldLines).map(({ name, removed, added }) => (
        <>
          <dt>{name}</dt>
          <dd>
            {removed.map((text) => value("del", text))}
            {added.map((text) => value("ins", text))}
          </dd>
        </>
      ))}
    </dl>
  );
}

function value(Tag: "del" | "ins", text: string) {
  return (
    <Tag>
      <span aria-hidden="true">{Tag === "del" ? "− " : "+ "}</span>
      <span class="visually-hidden">{t(Tag === "del" ? "history.before" : "history.after")} </span>
      <bdi>{text}</bdi>
    </Tag>
  );
}

function UndoButton({ row, edit }: EditProps) {
  const undo = undoOf(row.kind, edit);
  if (undo.what === "impossible") return <p class="muted">{t(`history.lacks.${undo.lacks}`)}</p>;
  // A deletion can be undone only while the name is free, and anything else only while the object exists.
  if (!mayChange(undo) || exists(edit.object) === (undo.what === "create")) return null;
  return (
    <div class="actions">
      <ChangeButton
        change={undo}
        isUndo
        label={t("history.undo")}
        about={`${edit.object.kind} ${edit.object.name}`}
      />
      {row.isChangedAgain ? <span class="muted">{t("history.changedAgain")}</span> : null}
    </div>
  );
}
