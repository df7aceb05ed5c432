/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { splitServiceKey } from "#core/ipam/mod.ts";
import type { Effect, Effects, RouteEffect, ServiceNote, SessionEffect } from "#core/report/mod.ts";
import { AnnouncerList } from "../parts/announcers.tsx";
import { column, ListTable } from "../parts/list_table.tsx";
import { Mark, MarkedNotes, type Tone } from "../parts/mark.tsx";
import { ServiceLink } from "../parts/service_link.tsx";
import { ShareList } from "../parts/shares.tsx";
import { t, words } from "../reader.ts";

interface EffectListProps {
  effects: Effects;
  /** The page has warnings about the change elsewhere. */
  hasWarnings: boolean;
}

/** What a change would do. It is green only if everything was compared, and nothing changes or is unknown. */
export function EffectList({ effects, hasWarnings }: EffectListProps) {
  const {
    unreachable,
    staying,
    totals,
    addresses,
    announcers,
    shares = [],
    refused,
    sessions,
    routes,
    connections = [],
    replies = [],
    unknown,
    more,
    isPartial,
  } = effects;
  const isEmpty = [
    unreachable,
    staying,
    addresses,
    announcers,
    shares,
    refused,
    sessions,
    routes,
    replies,
    unknown,
  ].every(({ length }) => length === 0);
  return (
    <section aria-labelledby="effects-title" class="stack effects">
      <h2 id="effects-title">{t("effects.title")}</h2>
      <ServiceNotes
        tone="critical"
        title={t("effects.unreachable", { count: totals?.unreachable ?? unreachable.length })}
        notes={unreachable}
      />
      <ServiceNotes
        tone="warning"
        title={t("effects.staying", { count: totals?.staying ?? staying.length })}
        notes={staying}
      />
      {isEmpty && !isPartial ? (
        <p class="calm">
          <Mark tone={hasWarnings ? "idle" : "good"} word={t("effects.none")} />
        </p>
      ) : null}
      {refused.length + unknown.length === 0 && !isPartial ? null : (
        <ul class="calm">
          {refused.map(({ service, why }) => (
            <li>
              <Mark tone="critical" word={t("effects.refused")} />{" "}
              <ServiceLink {...splitServiceKey(service)} />: {words.reason(why)}
            </li>
          ))}
          {[...unknown.map((why) => words.reason(why)), ...(isPartial ? [t("effects.partial")] : [])].map(
            (text) => (
              <li>
                <Mark tone="warning" word={t("effects.unknown")} /> {text}
              </li>
            ),
          )}
        </ul>
      )}
      <MarkedNotes
        notes={connections.map(({ areKept, why }) => [
          areKept ? "good" : "warning",
          `${t(areKept ? "effects.kept" : "effects.cut")}:`,
          words.reason(why),
        ])}
      />
      <MarkedNotes notes={replies.map((why) => ["idle", `${t("effects.replies")}:`, words.reason(why)])} />
      <EffectTable
        title={t("effects.sessions")}
        subject="BGPPeer"
        rows={sessions.map((one) => sessionRow(one))}
      />
      <EffectTable title={t("effects.routes")} subject="BGPPeer" rows={routes.map((one) => routeRow(one))} />
      <EffectTable
        title={t("effects.addresses")}
        subject={t("column.service")}
        rows={serviceRows(addresses, (held) => <span class="address">{held.join(", ")}</span>)}
      />
      <EffectTable
        title={t("effects.announcers")}
        subject={t("column.service")}
        rows={serviceRows(announcers, (nodes) => <AnnouncerList announcers={nodes} />)}
      />
      <ShareEffects shares={shares} />
      {more === 0 ? null : <p class="muted">{t("effects.more", { count: more })}</p>}
    </section>
  );
}

export function ShareEffects({ shares = [] }: Pick<Effects, "shares">) {
  const rows = shares.map(({ service, before, after }) => ({
    subject: <ServiceLink {...splitServiceKey(service)} />,
    before: <ShareList shares={before} />,
    after: <ShareList shares={after} />,
  }));
  return <EffectTable title={t("column.shares")} subject={t("column.service")} rows={rows} />;
}

/** Each reason once, with its Services. */
function ServiceNotes({ tone, title, notes }: { tone: Tone; title: string; notes: readonly ServiceNote[] }) {
  if (notes.length === 0) return null;
  return (
    <div class="calm notes">
      <Mark tone={tone} word={title} />
      {Array.from(
        Map.groupBy(notes, ({ why }) => words.reason(why)),
        ([why, all]) => (
          <div>
            <p class="services">
              {all.map(({ service }) => (
                <ServiceLink {...splitServiceKey(service)} />
              ))}
            </p>
            <p class="muted">{why}</p>
          </div>
        ),
      )}
    </div>
  );
}

interface Row {
  subject: Child;
  before: Child;
  after: Child;
  /** Below the subject. */
  note?: string;
}

const sessionTones: Record<SessionEffect["after"], Tone> = {
  up: "good",
  down: "critical",
  none: "idle",
  unknown: "warning",
};

function sessionRow({ peer, nodes, before, after, why }: SessionEffect): Row {
  const mark = (state: SessionEffect["after"]): Child => (
    <Mark tone={sessionTones[state]} word={t(`effects.session.${state}`)} />
  );
  const named = nodes.length > 3 ? t("effects.nodes", { count: nodes.length }) : nodes.join(", ");
  // An unknown result has its own line above.
  const note = why && after !== "unknown" ? words.reason(why) : undefined;
  return {
    subject: (
      <>
        <bdi>{peer}</bdi> <span class="muted">{named}</span>
      </>
    ),
    before: mark(before),
    after: mark(after),
    note,
  };
}

function routeRow({ peer, before, after, ...counts }: RouteEffect): Row {
  const routes = (count: number): string => t("effects.routeCount", { count });
  const note = (["added", "removed", "changed"] as const)
    .filter((what) => counts[what] > 0)
    .map((what) => t(`effects.routes.${what}`, { count: counts[what] }))
    .join(", ");
  const left = after === 0 ? <Mark tone="critical" word={routes(0)} /> : routes(after);
  return { subject: <bdi>{peer}</bdi>, before: routes(before), after: left, note };
}

/** A reason is shown once for the rows that follow each other with it. */
function serviceRows<Has>(effects: readonly Effect<Has>[], show: (has: Has[]) => Child): Row[] {
  return effects.map(({ service, before, after, why }, index) => ({
    subject: <ServiceLink {...splitServiceKey(service)} />,
    before: before.length > 0 ? show(before) : "–",
    after: after.length > 0 ? show(after) : <Mark tone="critical" word={t("effects.nothing")} />,
    note: why && why.code !== effects[index - 1]?.why?.code ? words.reason(why) : undefined,
  }));
}

/** More rows are folded, so that the change and its button stay in sight. */
const rowsInSightMax = 8;

function EffectTable({ title, subject, rows }: { title: string; subject: string; rows: readonly Row[] }) {
  if (rows.length === 0) return null;
  const folded = rows.slice(rowsInSightMax);
  const table = (some: readonly Row[], caption: string): Child => (
    <ListTable<Row>
      caption={caption}
      rows={some}
      columns={[
        column.header(subject, "rest", (row) => (
          <>
            {row.subject}
            {row.note ? <p class="why">{row.note}</p> : null}
          </>
        )),
        column.text(t("effects.before"), 21, ({ before }) => before),
        column.text(t("effects.after"), 21, ({ after }) => after),
      ]}
    />
  );
  const showMore = t("effects.showMore", { count: folded.length });
  return (
    <div>
      <h3>{title}</h3>
      {table(rows.slice(0, rowsInSightMax), title)}
      {folded.length === 0 ? null : (
        <details>
          <summary>{showMore}</summary>
          {table(folded, `${title}: ${showMore}`)}
        </details>
      )}
    </div>
  );
}
