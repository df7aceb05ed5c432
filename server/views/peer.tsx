/** @jsxImportSource hono/jsx */

import type { AcceptedRoutes, PeerRoute, PeerSession, Problem, RoutePage } from "#core/report/mod.ts";
import { sessionCondition } from "#core/report/shapes/mod.ts";
import { lastHoursText } from "../incident_text.ts";
import { AcceptedRouteList } from "./accepted_routes.tsx";
import { ObjectActions } from "./actions/object_list.tsx";
import { PastLegend, SessionStrip } from "./chart/past_strip.tsx";
import { largeRegionThrottleMs, region } from "./hx.ts";
import { Empty, Fact, Section } from "./parts/blocks.tsx";
import { Mark, Sentence, ServiceLink, type Tone } from "./parts/inline.tsx";
import { choice, ListToolbar } from "./parts/list_toolbar.tsx";
import { ObjectPage } from "./parts/object_page.tsx";
import { column, type ListColumn, ListTable, Table } from "./parts/table.tsx";
import { historyPath, listPath, peerPath, type RouteQuery, speakerPath } from "./paths.ts";
import { ProblemCards } from "./problems.tsx";
import { t, words } from "./reader.ts";
import { SessionDetails } from "./session_details.tsx";
import { sessionColumns } from "./sessions.tsx";

const regionId = "peer";
/** Sessions with problems come first; more than these would push the routes far down the page. */
const sessionsInSightMax = 8;
const sessionsShownMax = 60;
const namesShownMax = 3;
/** Selectable periods in hours. */
const periods = [1, 24, 168] as const;

export interface PeerProps {
  peer: string;
  /** At least one. */
  sessions: readonly PeerSession[];
  routes: RoutePage;
  accepted: AcceptedRoutes | undefined;
  /** The problems whose subject is the BGPPeer. */
  problems: readonly Problem[];
  query: RouteQuery;
}

export function PeerRegion(props: PeerProps) {
  const { peer, query, sessions } = props;
  const everyMs = sessions.length > sessionsInSightMax ? largeRegionThrottleMs : undefined;
  return (
    <ObjectPage
      region={region(regionId, peerPath(peer, query), ["bgp", "history"], everyMs)}
      name={peer}
      state={<State {...props} />}
      actions={
        <>
          <ObjectActions target={{ kind: "BGPPeer", name: peer }} />
          <a class="button" href={`/setup/routers/${encodeURIComponent(peer)}`}>
            {t("router.link")}
          </a>
        </>
      }
      trouble={<ProblemCards problems={props.problems} />}
      facts={<Facts {...props} />}
      details={<AcceptedRouteList accepted={props.accepted} />}
    >
      <Sessions {...props} />
      <Routes {...props} />
    </ObjectPage>
  );
}

/** A BGPPeer with which no node has a session. */
export function IdlePeerRegion({ peer, problems }: Pick<PeerProps, "peer" | "problems">) {
  return (
    <ObjectPage
      region={region(regionId, peerPath(peer), ["bgp", "configuration"])}
      name={peer}
      state={<Mark tone="warning" word={t("peer.idle")} />}
      actions={<ObjectActions target={{ kind: "BGPPeer", name: peer }} />}
      trouble={<ProblemCards problems={problems} />}
      facts={null}
      details={null}
    >
      <p>{t("peer.idleHint")}</p>
    </ObjectPage>
  );
}

function State({ sessions }: PeerProps) {
  const { up = [], down = [], unknown = [] } = Object.groupBy(sessions, sessionCondition);
  const known = t("figures.sessions", { count: up.length, total: up.length + down.length });
  return (
    <>
      {unknown.length < sessions.length && (
        <Mark tone={down.length === 0 ? "good" : "critical"} word={known} />
      )}
      {unknown.length > 0 && <Mark tone="idle" word={t("figures.unknown", { count: unknown.length })} />}
    </>
  );
}

function Facts({ sessions }: PeerProps) {
  const distinct = (values: readonly string[]) => [...new Set(values)];
  const total = (field: "prefixesSent" | "prefixesReceived") =>
    words.number(sessions.reduce((sum, session) => sum + session[field], 0));
  const returnPools = distinct(sessions.flatMap((session) => session.returnPools ?? []));
  return (
    <>
      <Fact name={t("column.address")} kind="address">
        <FirstNames names={distinct(sessions.map(({ address }) => address))} />
      </Fact>
      <Fact name={t("bgp.asn")}>
        {distinct(sessions.map(({ myASN, peerASN }) => `${myASN} → ${peerASN ?? "?"}`)).join(", ")}
      </Fact>
      <Fact name={t("bgp.prefixes")}>
        {total("prefixesSent")} / {total("prefixesReceived")}
      </Fact>
      <Fact name={t("peer.returnPools")}>{returnPools.length > 0 && <FirstNames names={returnPools} />}</Fact>
    </>
  );
}

function Sessions({ peer, sessions, query }: PeerProps) {
  const period = lastHoursText(query.hours, words);
  const periodLink = (hours: number) =>
    choice(regionId, peerPath(peer, { ...query, hours }), hours === query.hours, lastHoursText(hours, words));
  const first = sessions.slice(0, sessionsInSightMax);
  const others = sessions.slice(sessionsInSightMax, sessionsShownMax);
  const unseen = sessions.length - first.length - others.length;
  return (
    <section aria-labelledby="sessions-title">
      <div class="title">
        <h2 id="sessions-title">{t("bgp.sessions")}</h2>
        <div class="toolbar">
          <PastLegend periods={first.flatMap(({ past }) => past.periods.slice(-1))} also={["up", "ended"]} />
          <a href={historyPath({ group: "sessions", search: peer })}>{t("nav.past")}</a>
          <nav class="switch" aria-label={t("history.period")}>
            {periods.map(periodLink)}
          </nav>
        </div>
      </div>
      <SessionTable sessions={first} period={period} />
      {others.length === 0 ? null : (
        <details>
          <summary>{t("peer.more", { count: others.length })}</summary>
          <SessionTable sessions={others} period={period} />
        </details>
      )}
      {unseen > 0 ? (
        <p class="more">
          <a href={listPath("/bgp", { search: peer })}>{t("peer.more", { count: unseen })}</a>
        </p>
      ) : null}
    </section>
  );
}

type SessionTableProps = Pick<PeerProps, "sessions"> & { period: string };

function SessionTable({ sessions, period }: SessionTableProps) {
  const common = sessionColumns();
  const columns: ListColumn<PeerSession>[] = [
    common.state,
    column.name(t("column.node"), 10, ({ node }) => node, speakerPath),
    common.since,
    column.long(period, 14, ({ past }) => <SessionStrip past={past} />),
    column.number(t("peer.downTotal"), 9, ({ past }) => (
      <>
        {past.outages === 0 ? "–" : words.elapsed(past.downMs)}
        {past.outages > 1 ? <div class="muted">{t("peer.outages", { count: past.outages })}</div> : null}
      </>
    )),
    common.prefixes,
    common.bfd,
    common.lastError,
  ];
  return (
    <Table caption={t("bgp.sessions")} columns={columns}>
      {sessions.map((session) => (
        <>
          <tr id={`session:${session.node}`} data-state={session.state}>
            {columns.map(({ cell }) => cell(session))}
          </tr>
          <tr class="under">
            <td colspan={columns.length} class="long">
              <SessionDetails session={session} />
            </td>
          </tr>
        </>
      ))}
    </Table>
  );
}

const routeTones: Readonly<Record<PeerRoute["state"], Tone>> = {
  sent: "good",
  queued: "warning",
  withheld: "critical",
  down: "critical",
};

function Routes(props: PeerProps) {
  const { peer, routes, query } = props;
  return (
    <Section name="routes" title={t("peer.routes")}>
      <ListToolbar list="peer" shown={routes} urlOf={(page) => peerPath(peer, { ...query, page })} />
      <RouteTable {...props} />
      {routes.unlisted > 0 ? <p class="muted">{t("peer.unlisted", { count: routes.unlisted })}</p> : null}
    </Section>
  );
}

function RouteTable({ peer, routes, query }: PeerProps) {
  return (
    <ListTable<PeerRoute>
      caption={t("peer.routes")}
      rows={routes.rows}
      sorting={{ regionId, query, urlOf: (sorted: RouteQuery) => peerPath(peer, sorted) }}
      empty={<Empty title={t("peer.noRoutes")} search={query.search} />}
      rowAttributes={({ state }) => ({ "data-state": state })}
      columns={[
        column.state({ label: t("column.state"), sort: "state" }, 9, ({ state }) => (
          <Mark tone={routeTones[state]} word={t(`route.${state}`)} />
        )),
        column.addressHeader({ label: t("peer.prefix"), sort: "prefix" }, 17, ({ prefix }) => prefix),
        column.long({ label: t("column.service"), sort: "service" }, "rest", ({ services, why }) => (
          <>
            {services.slice(0, namesShownMax).map((service) => (
              <>
                <ServiceLink service={service} />{" "}
              </>
            ))}
            <More names={services} />
            {why === undefined ? null : (
              <div>
                <Sentence text={words.reason(why)} />
              </div>
            )}
          </>
        )),
        column.text(t("network.column.nodes"), 14, ({ nodes }) => <FirstNames names={nodes} />),
        column.address(t("peer.nextHops"), 12, ({ nextHops }) => <FirstNames names={nextHops} />),
        column.address(t("peer.communities"), 12, ({ communities }) => communities.join(" ") || "–"),
        column.text(t("peer.attributes"), 14, (route) => attributesText(route)),
      ]}
    />
  );
}

function attributesText({ localPref, steering }: PeerRoute): string {
  const { asPathPrepend, med, weight, isFallback } = steering ?? {};
  const attributes = [
    localPref !== undefined && t("playground.localPref", { value: localPref }),
    asPathPrepend !== undefined && t("route.prepend", { count: asPathPrepend }),
    med !== undefined && t("route.med", { value: String(med) }),
    weight !== undefined && t("route.weight", { value: weight }),
    isFallback && t("route.fallback"),
  ];
  return attributes.filter(Boolean).join(", ") || "–";
}

/** The first names, and how many more there are. */
function FirstNames({ names }: { names: readonly string[] }) {
  if (names.length === 0) return <>–</>;
  return (
    <>
      {names.slice(0, namesShownMax).join(", ")} <More names={names} />
    </>
  );
}

function More({ names }: { names: readonly string[] }) {
  if (names.length <= namesShownMax) return null;
  return <small class="tag" title={names.join(", ")}>{`+${names.length - namesShownMax}`}</small>;
}
