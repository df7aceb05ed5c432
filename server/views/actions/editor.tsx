/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";
import { type FormValues, fieldName, parseText, readFields } from "../../editor/edit_text.ts";
import { type EditorKind, type Field, fields } from "../../editor/fields.ts";
import type { Words } from "../../i18n/mod.ts";
import type { ObjectName, Owner } from "../../ports.ts";
import { Heading } from "../layout.tsx";
import { Quoted } from "../parts/quoted.tsx";
import { OwnerNote } from "./owner_note.tsx";

export interface EditorProps {
  kind: EditorKind;
  /** Name of the edited object; absent for a new one. */
  name?: string;
  text: string;
  owner?: Owner;
  /** Other objects, whose names can be chosen. */
  objects: readonly ObjectName[];
  /** Why the last attempt was refused. */
  error?: string;
  /** Shown below the fields. */
  children?: Child;
  words: Words;
}

/** Where the form is sent, and which element the answer replaces: Services go to the playground, others are written. */
const writing = { draft: "/draft", submit: "/preview", replaces: "editor" };
const trying = { draft: "/playground", submit: "/playground", replaces: "playground" };
/** For names and YAML, which a spell checker does not know. */
const plainText: Record<string, string> = { spellcheck: "false", autocomplete: "off" };

export function EditorPage(props: EditorProps) {
  const { kind, name, owner, words } = props;
  const title =
    name === undefined ? words.t("editor.new", { kind }) : words.t("editor.change", { kind, name });
  return (
    <>
      <nav class="crumbs" aria-label={words.t("crumbs.label")}>
        <a href="/configuration">{words.t("configuration.heading")}</a>
      </nav>
      <Heading title={title} />
      {owner === undefined ? null : <OwnerNote owner={owner} words={words} />}
      <Editor {...props} />
    </>
  );
}

/** Fields and text of one object side by side; each follows edits in the other. */
export function Editor({ kind, name, text, objects, error, children, words }: EditorProps) {
  const { t } = words;
  const isTrial = kind === "Service";
  const { draft, submit, replaces } = isTrial ? trying : writing;
  const parsed = parseText(text);
  const why = "fault" in parsed ? parsed.fault : undefined;
  const fault = typeof why === "object" ? words.reason(why) : why;
  const values = "value" in parsed ? readFields(parsed.value, kind) : undefined;
  const sync = {
    "hx-post": draft,
    "hx-trigger": "change",
    "hx-target": `#${replaces}`,
    "hx-swap": "outerMorph",
    "hx-push-url": "false",
  };
  return (
    <form id="editor" class="editor" method="post" action={submit}>
      <input type="hidden" name="kind" value={kind} />
      {name === undefined ? null : <input type="hidden" name="name" value={name} />}
      {error === undefined ? null : (
        <p class="error wide" role="alert">
          <Quoted text={error} />
        </p>
      )}
      <section aria-labelledby="fields-title" {...sync} hx-vals='{"source":"fields"}'>
        <h2 id="fields-title">{t("editor.fields")}</h2>
        {values === undefined ? (
          <p class="error">{t("editor.unreadable", { fault: fault ?? "" })}</p>
        ) : (
          <>
            {name === undefined ? (
              <FieldRow
                field={{ path: ["metadata", "name"], type: "text" }}
                values={values}
                objects={objects}
                words={words}
              />
            ) : null}
            {fields[kind].map((field) => (
              <FieldRow field={field} values={values} objects={objects} words={words} />
            ))}
            {children}
          </>
        )}
        <button type="submit" name="source" value="fields" class="primary">
          {t(isTrial ? "trial.do" : "editor.preview")}
        </button>
      </section>
      <section aria-labelledby="text-title" {...sync} hx-vals='{"source":"text"}'>
        <h2 id="text-title">
          <label for="object-text">YAML</label>
        </h2>
        <textarea
          id="object-text"
          name="text"
          rows={Math.min(40, Math.max(16, text.split("\n").length + 2))}
          {...plainText}
          aria-invalid={fault === undefined ? undefined : "true"}
        >
          {text}
        </textarea>
        <button type="submit" name="source" value="text">
          {t(isTrial ? "trial.doText" : "editor.previewText")}
        </button>
      </section>
    </form>
  );
}

interface FieldProps {
  field: Field;
  values: FormValues;
  objects: readonly ObjectName[];
  words: Words;
}

function FieldRow({ field, values, objects, words }: FieldProps) {
  const { path, type, unset } = field;
  const name = fieldName(path);
  const given = values[name] ?? [];
  const id = `field-${path.join("-").replace(/[^\w-]/g, "-")}`;
  const last = path.at(-1) ?? "";
  const key = last === "name" ? path.slice(-2).join(".") : last;
  const label = field.label?.[words.language] ?? words.t(`field.${key}` as "field.addresses");
  const options = field.choices ?? objects.filter(({ kind }) => kind === field.of).map((one) => one.name);
  if (type === "names") {
    return (
      <fieldset class="field">
        <legend>{label}</legend>
        {[...new Set([...options, ...given])].map((option) => (
          <label class="check">
            <input type="checkbox" name={name} value={option} checked={given.includes(option)} />
            <bdi>{option}</bdi>
          </label>
        ))}
        <p class="muted">{words.t("field.all")}</p>
      </fieldset>
    );
  }
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {type === "lines" || type === "pairs" ? (
        <textarea id={id} name={name} rows={Math.max(2, given.length + 1)} placeholder={unset} {...plainText}>
          {given.join("\n")}
        </textarea>
      ) : type === "flag" || type === "choice" ? (
        <select id={id} name={name}>
          <option value="">{unset === undefined ? "–" : words.t("field.default", { value: unset })}</option>
          {[...new Set([...(type === "flag" ? ["true", "false"] : options), ...given])].map((option) => (
            <option value={option} selected={given.includes(option)}>
              {option}
            </option>
          ))}
        </select>
      ) : (
        <input
          id={id}
          name={name}
          type="text"
          inputmode={type === "number" ? "numeric" : undefined}
          value={given[0] ?? ""}
          placeholder={unset}
          {...plainText}
        />
      )}
    </div>
  );
}
