/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { isProblemCode } from "#core/problem/mod.ts";
import type { Overview } from "#core/report/mod.ts";
import { grouped } from "#core/report/mod.ts";
import type { ConsolePort, ObjectName } from "../ports.ts";
import { ObjectList } from "./actions/object_list.tsx";
import { region } from "./hx.ts";
import { MarkLine, Section } from "./parts/blocks.tsx";
import { Mark, Quoted, ServiceLink } from "./parts/inline.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { poolPath } from "./paths.ts";
import { ProblemCodeLink } from "./problems.tsx";
import { t, words } from "./reader.ts";

interface ConfigurationProps {
  issues: Overview["issues"];
  findings: ReturnType<NonNullable<ConsolePort["findings"]>>;
  objects: readonly ObjectName[];
}

/** An issue or a finding about one field of an object. */
interface Remark {
  kind: string;
  name: string;
  path: string;
  code: string;
  sentence: string;
}

/** The rejected objects with field and reason; everything else is in force, but some of it deserves a look. */
export function ConfigurationRegion({ issues, findings, objects }: ConfigurationProps) {
  const rejected = issues.map(
    ({ message, why, ...rest }): Remark => ({
      ...rest,
      sentence: why && words.language !== "en" ? words.reason(why) : withoutPath(message, rest.path),
    }),
  );
  const found = findings.map(({ why, ...rest }) => ({
    ...rest,
    code: why.code,
    sentence: words.reason(why),
  }));
  return (
    <div {...region("configuration", "/configuration", ["configuration"])} class="stack">
      {rejected.length === 0 ? (
        <MarkLine kind="calm" tone="good" word={t("configuration.none")} />
      ) : (
        <Section name="rejected" title={t("configuration.title")} hint={t("configuration.hint")}>
          <Objects
            caption={t("configuration.title")}
            label={t("configuration.message")}
            remarks={rejected}
            state={<Mark tone="critical" word={t("configuration.rejected")} />}
          />
        </Section>
      )}
      {found.length === 0 ? null : (
        <Section name="findings" title={t("configuration.findings")} hint={t("configuration.findingsHint")}>
          <Objects
            caption={t("configuration.findings")}
            label={t("configuration.finding")}
            remarks={found}
            state={<Mark tone="warning" word={t("severity.warning")} />}
          />
        </Section>
      )}
      <ObjectList objects={objects} />
    </div>
  );
}

/** The path has its own column. */
function withoutPath(message: string, path: string): string {
  return message.startsWith(`${path}: `) ? message.slice(path.length + 2) : message;
}

interface ObjectsProps {
  caption: string;
  label: string;
  remarks: readonly Remark[];
  state: Child;
}

/** A row for each object with all its remarks. */
function Objects({ caption, label, remarks, state }: ObjectsProps) {
  return (
    <ListTable<[Remark, ...Remark[]]>
      caption={caption}
      rows={grouped(remarks, ({ kind, name }) => `${kind}/${name}`)}
      columns={[
        column.custom(t("configuration.object"), 21, ([{ kind, name }]) => (
          <th scope="row" class="object">
            <span class="muted">{kind}</span>
            <ObjectLink kind={kind} name={name} />
          </th>
        )),
        column.text(t("column.state"), 8, () => state),
        column.long(label, "rest", (own) => (
          <ul class="remarks" aria-label={`${own[0].kind}/${own[0].name}`}>
            {own.map(remarkLine)}
          </ul>
        )),
      ]}
    />
  );
}

function remarkLine(remark: Remark): Child {
  return (
    <li>
      <span class="address">{remark.path}</span>
      <span>
        <Quoted text={remark.sentence} />{" "}
        {isProblemCode(remark.code) ? (
          <ProblemCodeLink code={remark.code} />
        ) : (
          <small class="tag">{remark.code}</small>
        )}
      </span>
    </li>
  );
}

/** Links to the object's own page if it has one. */
function ObjectLink({ kind, name }: { kind: string; name: string }) {
  if (kind === "IPAddressPool") return <a href={poolPath(name)}>{name}</a>;
  return kind === "Service" ? <ServiceLink service={name} /> : <span>{name}</span>;
}
