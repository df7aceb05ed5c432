/** @jsxImportSource hono/jsx */

import { grouped, type ServiceDetail } from "#core/report/mod.ts";
import { Folded } from "./parts/folded.tsx";
import { Age, Ago, Mark, Quoted } from "./parts/inline.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { t, words } from "./reader.ts";

type ServiceEvent = ServiceDetail["events"][number];
/** The events of one reason. The latest is first. */
type EventGroup = readonly [ServiceEvent, ...ServiceEvent[]];

/**
 * The Kubernetes events of a Service, with one row for each reason. Every speaker sends its own events, and sends them again after
 * each restart, so the plain list is long and repetitive.
 */
export function ServiceEvents({ events }: { events: readonly ServiceEvent[] }) {
  const latestFirst = events.toSorted((a, b) => b.at - a.at);
  return (
    <ListTable<EventGroup>
      section="events"
      caption={t("events.title")}
      rows={grouped(latestFirst, ({ type, reason }) => `${type} ${reason}`)}
      isFolded
      columns={[
        column.number(t("column.age"), 8, ([{ at }]) => <Age at={at} />),
        column.text(t("column.why"), 14, ([{ type, reason }]) => (
          <Mark tone={type === "Warning" ? "warning" : "idle"} word={reason} />
        )),
        column.long(t("events.message"), "rest", (group) => <Messages group={group} />),
        column.text(t("events.source"), 14, ([{ source }]) => source),
        column.number(t("events.count"), 6, (group) => words.number(countOf(group))),
      ]}
    />
  );
}

/** The latest message, and folded below it each earlier message that differs. */
function Messages({ group }: { group: EventGroup }) {
  const [, ...earlier] = grouped(group, ({ message }) => message);
  const details = earlier.map((same) => (
    <>
      <Ago at={same[0].at} />: <Quoted text={same[0].message} />
      {countOf(same) > 1 && ` (×${words.number(countOf(same))})`}
    </>
  ));
  return (
    <>
      <Quoted text={group[0].message} />
      <Folded title={t("events.earlier", { count: earlier.length })} details={details} />
    </>
  );
}

function countOf(events: readonly ServiceEvent[]): number {
  return events.reduce((sum, { count }) => sum + count, 0);
}
