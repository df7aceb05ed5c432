/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { Owner } from "#core/report/mod.ts";
import { type FormValues, fieldName, type TextFields } from "../../editor/edit_text.ts";
import {
  type EditorKind,
  type EditorView,
  type Field,
  fieldAt,
  fields,
  nameField,
} from "../../editor/fields.ts";
import type { ObjectName } from "../../ports.ts";
import type { ShownRefusal } from "../../routes/other_writers.ts";
import { postTo } from "../hx.ts";
import { Code, Crumb, Heading } from "../parts/blocks.tsx";
import { objectPath } from "../paths.ts";
import { may, t, words } from "../reader.ts";
import { DiscardLink, HiddenFields, ShowAgain } from "./change_button.tsx";
import { FieldRow, fieldId, fieldLabel } from "./field_row.tsx";
import { OwnerNote } from "./preview.tsx";
import { type FieldAt, RefusalNote } from "./refusal.tsx";

export interface EditorProps {
  kind: EditorKind;
  /** Name of the edited object; absent for a new one. */
  name?: string;
  text: string;
  parsed: TextFields;
  /** What the user has asked to see. A text that cannot be read has no fields, and is shown as it is. */
  view: EditorView;
  /** The text differs from the stored object, or from what a new one starts with. */
  isUnsaved: boolean;
  /** The version of the object that the text is based on. */
  opened?: string;
  owner?: Owner;
  /** Other objects, whose names can be chosen. */
  objects: readonly ObjectName[];
  /** Why the last attempt was refused. */
  refusal?: ShownRefusal;
  /** Shown below the usual fields, or below the text. */
  children?: Child;
}

export function EditorPage(props: EditorProps) {
  const { kind, name, text, owner, refusal } = props;
  const mayWrite = may(name === undefined ? "create" : "patch", { kind, name });
  const title =
    name === undefined
      ? t("editor.new", { kind })
      : mayWrite
        ? t("editor.change", { kind, name })
        : `${kind} ${name}`;
  return (
    <>
      <Crumb href="/configuration" label={t("configuration.heading")} />
      <Heading title={title} />
      {owner === undefined ? null : <OwnerNote owner={owner} />}
      {mayWrite || refusal ? (
        <Editor {...props} />
      ) : (
        <div class="stack">
          <p class="calm">{t("editor.readOnly")}</p>
          <Code text={text} />
        </div>
      )}
    </>
  );
}

/** The playground's result follows each edit. */
const triedAtEachEdit = {
  "hx-post": "/playground",
  "hx-trigger": "change",
  "hx-target": "#playground",
  "hx-swap": "outerMorph",
  "hx-sync": "this:replace",
} as const;

/** Shows either the fields or the text of one object. The server converts one into the other when the user switches. */
export function Editor(props: EditorProps) {
  const { kind, name, opened, text, parsed, view, refusal } = props;
  const values = view === "fields" && "values" in parsed ? parsed.values : undefined;
  const [source, other] = values ? (["fields", "text"] as const) : (["text", "fields"] as const);
  const shownAt: FieldAt = (path) => {
    const all = values ? fieldsOf(props) : [];
    const field = fieldAt(all, path);
    return field && { id: fieldId(field), label: fieldLabel(field), place: all.indexOf(field) };
  };
  const isTried = kind === "Service";
  const draftPath = isTried ? "/playground" : "/draft";
  return (
    <form id="editor" class="editor" {...postTo(isTried ? "/playground" : "/preview")}>
      <HiddenFields fields={{ kind, name, opened, source, text: values && text }} />
      {refusal === undefined ? null : <RefusalNote refusal={refusal} fieldAt={shownAt} />}
      <div id="editor-input" {...(isTried && triedAtEachEdit)}>
        {values ? <EditorFields {...props} values={values} /> : <EditorText {...props} />}
      </div>
      <div id="editor-buttons" class="toolbar">
        <button type="submit" class="primary">
          {t(isTried ? "playground.do" : "editor.preview")}
        </button>
        <button type="submit" formaction={draftPath} name="view" value={other}>
          {t(`editor.show.${other}`)}
        </button>
        <DiscardLink href={discardPath(props)} />
        <ShowAgain path={draftPath} isUnsaved={props.isUnsaved} />
      </div>
    </form>
  );
}

function discardPath({ kind, name }: EditorProps): string {
  if (kind === "Service") return "/services";
  return name === undefined ? "/configuration" : objectPath({ kind, name });
}

function fieldsOf({ kind, name }: EditorProps): readonly Field[] {
  return name === undefined ? [nameField, ...fields[kind]] : fields[kind];
}

function EditorFields(props: EditorProps & { values: FormValues }) {
  const { values, objects, refusal, children } = props;
  const all = fieldsOf(props);
  const errorsOf = (field: Field): string[] => [
    ...(refusal?.faults ?? [])
      .filter(({ path }) => fieldAt(all, path) === field)
      .map(({ why }) =>
        field.type === "number" && why.code === "schema.type" ? t("field.notNumber") : words.reason(why),
      ),
    ...(refusal?.conflicts?.some(({ path }) => fieldAt(all, path) === field) ? [t("conflict.field")] : []),
  ];
  const row = (field: Field): Child => (
    <FieldRow field={field} values={values} objects={objects} errors={errorsOf(field)} />
  );
  const folded = all.filter(({ isUsual }) => !isUsual);
  // The API server fills in defaults.
  const isSet = ({ path, type, unset }: Field): boolean =>
    values[fieldName(path)]?.some((value) => value !== unset || (type !== "flag" && type !== "number")) ??
    false;
  const isOpen = folded.some((field) => isSet(field) || errorsOf(field).length > 0);
  return (
    <>
      {all.filter(({ isUsual }) => isUsual).map(row)}
      {children}
      {folded.length === 0 ? null : (
        <details id="more-settings" open={isOpen}>
          <summary>{t("editor.more")}</summary>
          <div>{folded.map(row)}</div>
        </details>
      )}
    </>
  );
}

function EditorText({ text, parsed, refusal, children }: EditorProps) {
  const fault = "fault" in parsed ? parsed.fault : undefined;
  return (
    <>
      <div id="object-text-row" class="field">
        <label for="object-text">YAML</label>
        <textarea
          id="object-text"
          name="text"
          rows={Math.min(40, Math.max(16, text.split("\n", 40).length + 2))}
          spellcheck={false}
          aria-invalid={fault === undefined ? undefined : "true"}
        >
          {text}
        </textarea>
        {fault === undefined || refusal ? null : (
          <p class="error" role="alert">
            {t("editor.unreadable", { fault: typeof fault === "object" ? words.reason(fault) : fault })}
          </p>
        )}
      </div>
      {children}
    </>
  );
}
