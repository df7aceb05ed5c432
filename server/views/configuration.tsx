/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { isProblemCode } from "#core/problem/mod.ts";
import type { Overview } from "#core/report/mod.ts";
import type { ConsolePort, ObjectName } from "../ports.ts";
import { ObjectList } from "./actions/object_list.tsx";
import { region } from "./hx.ts";
import { Empty } from "./parts/empty.tsx";
import { Mark, type Tone } from "./parts/mark.tsx";
import { Quoted } from "./parts/quoted.tsx";
import { ServiceLink } from "./parts/service_link.tsx";
import { Table } from "./parts/table.tsx";
import { poolPath } from "./paths.ts";
import { ProblemCodeLink } from "./problems.tsx";
import { t, words } from "./reader.ts";

interface ConfigurationProps {
  issues: Overview["issues"];
  findings: ReturnType<NonNullable<ConsolePort["findings"]>>;
  /** Absent: the console is read-only. */
  objects?: readonly ObjectName[];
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
  const found = findings.map(({ severity, why, ...rest }) => ({
    ...rest,
    severity,
    code: why.code,
    sentence: words.reason(why),
  }));
  return (
    <div {...region("configuration", "/configuration", ["configuration"])} class="stack">
      {rejected.length === 0 && (found.length > 0 || objects !== undefined) ? (
        <p class="calm">
          <Mark tone="good" word={t("configuration.none")} />
        </p>
      ) : rejected.length === 0 ? (
        <Empty
          title={t("configuration.none")}
          command="kubectl -n metallb-system get ipaddresspools,l2advertisements,bgpadvertisements,bgppeers"
        />
      ) : (
        <section aria-labelledby="rejected-title">
          <h2 id="rejected-title">{t("configuration.title")}</h2>
          <p class="muted lead">{t("configuration.hint")}</p>
          <Objects
            caption={t("configuration.title")}
            column={t("configuration.message")}
            remarks={rejected}
            stateOf={() => ({ tone: "critical", word: t("configuration.rejected") })}
          />
        </section>
      )}
      {found.length === 0 ? null : (
        <section aria-labelledby="findings-title">
          <h2 id="findings-title">{t("configuration.findings")}</h2>
          <p class="muted lead">{t("configuration.findingsHint")}</p>
          <Objects
            caption={t("configuration.findings")}
            column={t("configuration.finding")}
            remarks={found}
            stateOf={({ severity }) => ({ tone: severity, word: t(`severity.${severity}`) })}
          />
        </section>
      )}
      {objects === undefined ? null : <ObjectList objects={objects} />}
    </div>
  );
}

/** The path has its own column. */
function withoutPath(message: string, path: string): string {
  return message.startsWith(`${path}: `) ? message.slice(path.length + 2) : message;
}

interface ObjectsProps<Item extends Remark> {
  caption: string;
  column: string;
  remarks: readonly Item[];
  /** The object's state, from its first remark. */
  stateOf(first: Item): { tone: Tone; word: string };
}

/** A row for each object with all its remarks. */
function Objects<Item extends Remark>({ caption, column, remarks, stateOf }: ObjectsProps<Item>) {
  const objects = [...Map.groupBy(remarks, ({ kind, name }) => `${kind}/${name}`)];
  return (
    <Table
      caption={caption}
      columns={[
        { label: t("configuration.object"), width: 21 },
        { label: t("column.state"), width: 8 },
        { label: column },
      ]}
    >
      {objects.map(([object, own]) => {
        const [first] = own;
        return first === undefined ? null : (
          <tr>
            <th scope="row" class="object">
              <span class="muted">{first.kind}</span>
              <ObjectLink kind={first.kind} name={first.name} />
            </th>
            <td data-label={t("column.state")}>
              <Mark {...stateOf(first)} />
            </td>
            <td class="long" data-label={column}>
              <ul class="remarks" aria-label={object}>
                {own.map((one) => (
                  <RemarkLine remark={one} />
                ))}
              </ul>
            </td>
          </tr>
        );
      })}
    </Table>
  );
}

function RemarkLine({ remark }: { remark: Remark }): Child {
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
  const [namespace, service] = name.split("/");
  if (kind === "Service" && namespace !== undefined && service !== undefined) {
    return <ServiceLink namespace={namespace} name={service} />;
  }
  return <span>{name}</span>;
}
