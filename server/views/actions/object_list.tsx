/** @jsxImportSource hono/jsx */

import { compareNames } from "#core/cluster/mod.ts";
import { type FormKind, formKinds } from "../../editor/fields.ts";
import type { ObjectName } from "../../ports.ts";
import { column, ListTable } from "../parts/table.tsx";
import { editPath, objectPath, peerPath } from "../paths.ts";
import { may, t } from "../reader.ts";
import { ChangeButton } from "./change_button.tsx";

/** All objects of the configuration with their actions, and links to create new ones. */
export function ObjectList({ objects }: { objects: readonly ObjectName[] }) {
  const sorted = formKinds.flatMap((kind) =>
    objects.filter((one) => one.kind === kind).toSorted((a, b) => compareNames(a.name, b.name)),
  );
  const creatable = formKinds.filter((kind) => may("create", { kind }));
  const hasActions = sorted.some((target) => may("patch", target) || may("delete", target));
  const actionsOf = (target: ObjectName) => <ObjectActions target={target} />;
  return (
    <section aria-labelledby="objects-title">
      <div class="title">
        <h2 id="objects-title">{t("objects.title")}</h2>
        {creatable.length === 0 ? null : (
          <nav class="toolbar" aria-label={t("objects.new")}>
            <span class="muted">{t("objects.new")}</span>
            {creatable.map((kind) => (
              <a class="button" href={`/configuration/new/${kind}`}>
                {kind}
              </a>
            ))}
          </nav>
        )}
      </div>
      <ListTable<ObjectName>
        caption={t("objects.title")}
        rows={sorted}
        rowAttributes={({ kind, name }) => ({ id: `object:${kind}:${name}` })}
        empty={<p class="calm">{t("objects.none")}</p>}
        columns={[
          column.text(t("objects.kind"), 14, ({ kind }) => kind),
          column.header(t("field.metadata.name"), "rest", (target) => (
            <a href={pageOf(target)}>{target.name}</a>
          )),
          ...(hasActions ? [column.text(t("objects.actions"), 14, actionsOf)] : []),
        ]}
      />
    </section>
  );
}

/** A BGPPeer can hold a password, so a reader usually may not get its text. */
function pageOf(target: ObjectName): string {
  if (target.kind === "IPAddressPool") return objectPath(target);
  return target.kind === "BGPPeer" && !may("patch", target) ? peerPath(target.name) : editPath(target);
}

/** A link to create an object, on the page that lists its kind. */
export function NewObject({ kind }: { kind: FormKind }) {
  if (!may("create", { kind })) return null;
  return (
    <a class="button" href={`/configuration/new/${kind}`}>
      {t("editor.new", { kind })}
    </a>
  );
}

export function ObjectActions({ target }: { target: ObjectName }) {
  return (
    <span class="actions">
      {may("patch", target) && (
        <a class="button" href={editPath(target)} aria-label={`${t("objects.edit")}: ${target.name}`}>
          {t("objects.edit")}
        </a>
      )}
      <ChangeButton
        change={{ what: "delete", target }}
        label={t("preview.delete.do")}
        about={target.name}
        isDangerous
      />
    </span>
  );
}
