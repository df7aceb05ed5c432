/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { Owner } from "#core/report/mod.ts";
import { fieldName, type TextFields } from "../../editor/edit_text.ts";
import { type EditorKind, type Field, fieldAt, fields, nameField } from "../../editor/fields.ts";
import type { ObjectName } from "../../ports.ts";
import type { ShownRefusal } from "../../routes/other_writers.ts";
import { Code, Crumb, Heading } from "../parts/blocks.tsx";
import { objectPath } from "../paths.ts";
import { may, t, words } from "../reader.ts";
import { HiddenFields } from "./change_button.tsx";
import { FieldRow, fieldId, fieldLabel } from "./field_row.tsx";
import { OwnerNote } from "./preview.tsx";
import { type FieldAt, RefusalNote } from "./refusal.tsx";

export interface EditorProps {
  kind: EditorKind;
  /** Name of the edited object; absent for a new one. */
  name?: string;
  text: string;
  parsed: TextFields;
  /** The version of the object that the text is based on. */
  opened?: string;
  owner?: Owner;
  /** Other objects, whose names can be chosen. */
  objects: readonly ObjectName[];
  /** Why the last attempt was refused. */
  refusal?: ShownRefusal;
  /** Shown below the usual fields. */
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

/** Fields and text of one object side by side; each follows edits in the other. A Service goes to the playground. */
export function Editor(props: EditorProps) {
  const { kind, name, opened, refusal } = props;
  // A text that cannot be read has no fields.
  const all = refusal && "values" in props.parsed ? fieldsOf(props) : [];
  const shownAt: FieldAt = (path) => {
    const field = fieldAt(all, path);
    return field && { id: fieldId(field), label: fieldLabel(field), place: all.indexOf(field) };
  };
  return (
    <form id="editor" class="editor" method="post" action={kind === "Service" ? "/playground" : "/preview"}>
      <HiddenFields fields={{ kind, name, opened }} />
      {refusal === undefined ? null : <RefusalNote refusal={refusal} fieldAt={shownAt} />}
      <EditorFields {...props} />
      <EditorText {...props} />
    </form>
  );
}

function fieldsOf({ kind, name }: EditorProps): readonly Field[] {
  return name === undefined ? [nameField, ...fields[kind]] : fields[kind];
}

/** An edit replaces only the other half, so nothing moves under the pointer. The playground also has a result. */
function syncOf(kind: EditorKind, source: "fields" | "text"): Record<string, string> {
  const other = source === "fields" ? "#editor-text" : "#editor-fields";
  return {
    id: `editor-${source}`,
    "data-source": source,
    "hx-post": kind === "Service" ? "/playground" : "/draft",
    "hx-vals": JSON.stringify({ source }),
    "hx-trigger": "change",
    "hx-target": kind === "Service" ? "#playground" : other,
    "hx-swap": "outerMorph",
    "hx-sync": "#editor:replace",
    "hx-push-url": "false",
  };
}

export function EditorFields(props: EditorProps) {
  const { kind, name, parsed, objects, refusal, children } = props;
  const values = "values" in parsed ? parsed.values : {};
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
    <section aria-labelledby="fields-title" {...syncOf(kind, "fields")}>
      <h2 id="fields-title">{t("editor.fields")}</h2>
      {"fault" in parsed ? (
        <p class="error">
          {t("editor.unreadable", {
            fault: typeof parsed.fault === "object" ? words.reason(parsed.fault) : parsed.fault,
          })}
        </p>
      ) : (
        <>
          {all.filter(({ isUsual }) => isUsual).map(row)}
          {children}
          {folded.length === 0 ? null : (
            <details id="more-settings" open={isOpen} data-open={isOpen ? "" : undefined}>
              <summary>{t("editor.more")}</summary>
              <div>{folded.map(row)}</div>
            </details>
          )}
        </>
      )}
      <div id="editor-buttons" class="toolbar">
        <button type="submit" name="source" value="fields" class="primary">
          {t(kind === "Service" ? "playground.do" : "editor.preview")}
        </button>
        {kind === "Service" ? null : (
          <a href={name === undefined ? "/configuration" : objectPath({ kind, name })}>
            {t("editor.discard")}
          </a>
        )}
      </div>
    </section>
  );
}

export function EditorText({ kind, text, parsed }: EditorProps) {
  return (
    <section aria-labelledby="text-title" {...syncOf(kind, "text")}>
      <h2 id="text-title">
        <label for="object-text">YAML</label>
      </h2>
      <textarea
        id="object-text"
        name="text"
        rows={Math.min(40, Math.max(16, text.split("\n", 40).length + 2))}
        spellcheck={false}
        aria-invalid={"fault" in parsed ? "true" : undefined}
      >
        {text}
      </textarea>
      <button type="submit" name="source" value="text">
        {t(kind === "Service" ? "playground.doText" : "editor.previewText")}
      </button>
    </section>
  );
}
