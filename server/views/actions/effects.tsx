/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type {
  Effect,
  Effects,
  Layer2Move,
  RouteEffect,
  ServiceNote,
  SessionEffect,
} from "#core/report/mod.ts";
import { grouped } from "#core/report/mod.ts";
import { AnnouncerList, ShareList } from "../parts/announcers.tsx";
import { MarkLine, Section } from "../parts/blocks.tsx";
import { Mark, MarkedNotes, type Note, ServiceLink, type Tone } from "../parts/inline.tsx";
import { column, ListTable } from "../parts/table.tsx";
import { t, words } from "../reader.ts";

interface EffectListProps {
  effects: Effects;
  /** The page has warnings about the change elsewhere. */
  hasWarnings: boolean;
  /** Addresses that are listed one by one, in addition to the Services of `effects`. */
  moves?: readonly Layer2Move[];
}

/** What a change would do. It is green only if everything was compared, and nothing changes or is unknown. */
export function EffectList({ effects, hasWarnings, moves = [] }: EffectListProps) {
  const { connections = [], totals, more, isPartial, ...lists } = effects;
  const { unreachable, staying, addresses, announcers, shares, refused, sessions, routes, unknown } = lists;
  const isEmpty = [moves, ...Object.values(lists)].every((list) => !list?.length);
  const avoided = moves.flatMap(({ service, whyAvoided: why }) => (why ? { service, why } : []));
  const doubts = [...unknown.map(words.reason), ...(isPartial ? [t("effects.partial")] : [])];
  return (
    <Section name="effects" title={t("effects.title")} class="stack effects">
      <ServiceNotes
        tone="critical"
        title={t("effects.unreachable", { count: totals?.unreachable ?? unreachable.length })}
        notes={unreachable}
      />
      <ServiceNotes
        tone="warning"
        title={t("effects.avoided")}
        notes={grouped(avoided, (note) => JSON.stringify(note)).map(([first]) => first)}
      />
      <ServiceNotes
        tone="warning"
        title={t("effects.staying", { count: totals?.staying ?? staying.length })}
        notes={staying}
      />
      {isEmpty && !isPartial ? (
        <MarkLine kind="calm" tone={hasWarnings ? "idle" : "good"} word={t("effects.none")} />
      ) : null}
      <MarkedNotes
        notes={[
          ...refused.map(refusedNote),
          ...doubts.map((text): Note => ["warning", t("effects.unknown"), text]),
        ]}
      />
      <MarkedNotes
        notes={connections.map(({ areKept, why }) => [
          areKept ? "good" : "warning",
          `${t(areKept ? "effects.kept" : "effects.cut")}:`,
          words.reason(why),
        ])}
      />
      <MarkedNotes
        notes={lists.replies?.map((why) => ["idle", `${t("effects.replies")}:`, words.reason(why)])}
      />
      <EffectTable title={t("effects.moves")} subject={t("column.address")} rows={moves.map(moveRow)} />
      <EffectTable title={t("effects.sessions")} subject="BGPPeer" rows={sessions.map(sessionRow)} />
      <EffectTable title={t("effects.routes")} subject="BGPPeer" rows={routes.map(routeRow)} />
      <EffectTable
        title={t("effects.addresses")}
        rows={serviceRows(addresses, (held) => <span class="address">{held.join(", ")}</span>)}
      />
      <EffectTable
        title={t("effects.announcers")}
        rows={serviceRows(announcers, (nodes) => <AnnouncerList announcers={nodes} />)}
      />
      <ShareEffects shares={shares} />
      {more === 0 ? null : <p class="muted">{t("effects.more", { count: more })}</p>}
    </Section>
  );
}

function refusedNote({ service, why }: ServiceNote): Note {
  return ["critical", t("effects.refused"), [<ServiceLink service={service} />, `: ${words.reason(why)}`]];
}

export function ShareEffects({ shares = [] }: Pick<Effects, "shares">) {
  const rows = shares.map(({ service, before, after }) => ({
    subject: <ServiceLink service={service} />,
    before: <ShareList shares={before} />,
    after: <ShareList shares={after} />,
  }));
  return <EffectTable title={t("column.shares")} rows={rows} />;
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
                <ServiceLink service={service} />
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

function moveRow({ address, service, from, to, whyAvoided }: Layer2Move): Row {
  return {
    subject: (
      <>
        <span class="address">{address}</span> <ServiceLink service={service} />
      </>
    ),
    before: from,
    after: whyAvoided ? <Mark tone="warning" word={to} /> : to,
  };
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
  const named = nodes.length > 3 ? t("nodes.count", { count: nodes.length }) : nodes.join(", ");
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
    subject: <ServiceLink service={service} />,
    before: before.length > 0 ? show(before) : "–",
    after: after.length > 0 ? show(after) : <Mark tone="critical" word={t("effects.nothing")} />,
    note: why && why.code !== effects[index - 1]?.why?.code ? words.reason(why) : undefined,
  }));
}

/** More rows are folded, so that the change and its button stay in sight. */
const rowsInSightMax = 8;

function EffectTable({
  title,
  subject = t("column.service"),
  rows,
}: {
  title: string;
  subject?: string;
  rows: readonly Row[];
}) {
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
