/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { compareNames } from "#core/cluster/mod.ts";
import { type FormValues, fieldName } from "../../editor/edit_text.ts";
import type { Field, FieldType } from "../../editor/fields.ts";
import type { ObjectName } from "../../ports.ts";
import { t, words } from "../reader.ts";
import { FieldError } from "./refusal.tsx";

interface FieldProps {
  field: Field;
  values: FormValues;
  /** Other objects, whose names can be chosen. */
  objects: readonly ObjectName[];
  errors: readonly string[];
}

const typesOfSeveralLines: ReadonlySet<FieldType> = new Set(["lines", "ranges", "pairs", "block"]);

export function fieldId({ path }: Field): string {
  return `field-${path.join("-").replace(/[^\w-]/g, "-")}`;
}

export function fieldLabel(field: Field): string {
  return field.label?.[words.language] ?? t(`field.${messageKey(field)}`);
}

function messageKey({ path, type }: Field): "addresses" {
  const key = type === "pairs" ? "aliases" : path.slice(path.at(-1) === "name" ? -2 : -1).join(".");
  return key as "addresses";
}

/** A field of the editor: label, control, errors and a line of help. */
export function FieldRow({ field, values, objects, errors }: FieldProps) {
  const { path, type, unset } = field;
  const [id, name, label] = [fieldId(field), fieldName(path), fieldLabel(field)];
  const given = values[name] ?? [];
  const chosen = new Set(given);
  const named = objects
    .filter(({ kind }) => kind === field.of)
    .map((one) => one.name)
    .sort(compareNames);
  const options = [
    ...new Set([...(type === "flag" ? ["true", "false"] : (field.choices ?? named)), ...given]),
  ];
  const described = { id, "aria-describedby": errors.length > 0 ? `${id}-error ${id}-help` : `${id}-help` };
  const control = { ...described, name, ...(errors.length > 0 && { "aria-invalid": "true" }) };
  const typed = { ...control, placeholder: unset, spellcheck: false };
  const notes = (
    <>
      <FieldError id={id} sentences={errors} />
      <p id={`${id}-help`} class="help">
        {field.help ? fromMarkdown(field.help[words.language]) : t(`help.${messageKey(field)}`)}
      </p>
    </>
  );
  if (type === "names") {
    return (
      <fieldset class="field" {...described}>
        <legend>{label}</legend>
        {options.map((option) => (
          <label class="check">
            <input type="checkbox" name={name} value={option} checked={chosen.has(option)} />
            <bdi>{option}</bdi>
          </label>
        ))}
        {notes}
      </fieldset>
    );
  }
  const shown = (value: string): string =>
    value === "true" || value === "false" ? t(`field.${value}`) : value;
  const text = given.join("\n");
  return (
    <div id={`${id}-row`} class="field">
      <label for={id}>{label}</label>
      {typesOfSeveralLines.has(type) ? (
        <textarea {...typed} rows={Math.min(12, text.split("\n", 12).length + 1)}>
          {text}
        </textarea>
      ) : type === "flag" || type === "choice" ? (
        <select {...control}>
          <option value="">{unset === undefined ? "–" : t("field.default", { value: shown(unset) })}</option>
          {options.map((option) => (
            <option value={option} selected={chosen.has(option)}>
              {shown(option)}
            </option>
          ))}
        </select>
      ) : (
        <input
          {...typed}
          type="text"
          inputmode={type === "number" ? "numeric" : undefined}
          value={given[0] ?? ""}
        />
      )}
      {notes}
    </div>
  );
}

/** The annotations' help is written for a table of the docs: with links, code, and without a full stop. */
function fromMarkdown(help: string): Child {
  const text = `${help.charAt(0).toUpperCase()}${help.slice(1)}.`.replace(/\[([^\]]+)\]\([^)]+\)/g, "$1");
  return text.split("`").map((part, index) => (index % 2 === 1 ? <code>{part}</code> : part));
}
