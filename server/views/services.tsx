/** @jsxImportSource hono/jsx */

import type { Availability, ServicePage, ServiceQuery, ServiceRow } from "#core/report/mod.ts";
import { serviceStates } from "#core/report/shapes/mod.ts";
import { whyPending } from "../explanation.ts";
import { upShare } from "../incident_text.ts";
import { serviceMark, serviceState } from "../service_state.ts";
import { AvailabilityStrip } from "./chart/past_strip.tsx";
import { region } from "./hx.ts";
import { AnnouncerList } from "./parts/announcers.tsx";
import { Empty, Lines } from "./parts/blocks.tsx";
import { Age, Mark, Sentence } from "./parts/inline.tsx";
import { choice, ListToolbar } from "./parts/list_toolbar.tsx";
import { type Column, Table } from "./parts/table.tsx";
import { poolPath, servicePath, serviceQueryDefault, servicesPath } from "./paths.ts";
import { t, words } from "./reader.ts";

const regionId = "services";

interface ServicesProps {
  services: ServicePage;
  /** The last 24 hours of each row. */
  days: readonly Availability[];
  query: ServiceQuery;
}

export function ServicesRegion(props: ServicesProps) {
  const { services, query } = props;
  return (
    <div {...region(regionId, servicesPath(query), ["services", "layer2", "bgp"])} class="stack">
      <ListToolbar list="services" shown={services} urlOf={(page) => servicesPath({ ...query, page })}>
        <StateFilter query={query} counts={services.counts} />
      </ListToolbar>
      {services.total === 0 ? <NoServices query={query} /> : <ServiceTable {...props} />}
    </div>
  );
}

function StateFilter({ query, counts }: { query: ServiceQuery; counts: ServicePage["counts"] }) {
  const urlOf = (state: ServiceQuery["state"]): string =>
    servicesPath({ ...query, ...orderFor(state, query), state, page: 1 });
  return (
    <nav class="switch" aria-label={t("services.filter")}>
      {serviceStates
        .filter((state) => state === query.state || isOffered(state, counts))
        .map((state) =>
          choice(regionId, urlOf(state), state === query.state, [
            t(`services.state.${state}`),
            counts && <span class="number">{words.number(counts[state] ?? 0)}</span>,
          ]),
        )}
    </nav>
  );
}

/** The other states are a part or the opposite of these. Links from the overview lead to them. */
function isOffered(state: ServiceQuery["state"], counts: ServicePage["counts"]): boolean {
  if (state === "all" || state === "pending" || state === "down") return true;
  return state !== "assigned" && state !== "answers" && state !== "unannounced" && Boolean(counts?.[state]);
}

const byName = { sort: serviceQueryDefault.sort, descending: serviceQueryDefault.descending };
const longestFirst = { sort: "age", descending: true } as const;

/** Services that wait are ordered by waiting time, longest first, unless the user chose another order. */
function orderFor(state: ServiceQuery["state"], query: ServiceQuery): Partial<ServiceQuery> {
  const isIn = (order: typeof byName) => query.sort === order.sort && query.descending === order.descending;
  if (state === "pending") return isIn(byName) ? longestFirst : {};
  return query.state === "pending" && isIn(longestFirst) ? byName : {};
}

function NoServices({ query }: { query: ServiceQuery }) {
  if (query.search !== "" || query.state !== "all") {
    return <Empty title={t("services.nothing")} hint={<a href="/services">{t("services.showAll")}</a>} />;
  }
  return (
    <Empty
      title={t("services.none")}
      command="kubectl expose deployment my-app --port 80 --type LoadBalancer"
      hint={t("services.noneHint")}
    />
  );
}

const columns = (): Column[] => [
  { label: t("column.state"), sort: "state", width: 12 },
  { label: t("column.service"), sort: "name" },
  { label: t("column.address"), sort: "address", width: 11 },
  { label: t("column.pool"), sort: "pool", width: 8 },
  { label: t("column.announcer"), width: 12 },
  { label: t("column.ports"), width: 8 },
  { label: t("column.endpoints"), width: 7, isNumber: true },
  { label: t("column.past"), sort: "availability", width: 9 },
  { label: t("column.age"), sort: "age", width: 6, isNumber: true },
];

function ServiceTable({ services, days, query }: ServicesProps) {
  return (
    <Table
      caption={t("services.caption")}
      columns={columns()}
      sorting={{ regionId, query, urlOf: (sorted: ServiceQuery) => servicesPath(sorted) }}
    >
      {services.rows.map((service, index) => (
        <Row day={days[index]} service={service} />
      ))}
    </Table>
  );
}

function stateHint({ isLosing, problem, unchecked }: ServiceRow): string | undefined {
  if (isLosing) return problem?.why && words.headline(problem.why);
  return unchecked && t("summary.unchecked", { why: words.reason(unchecked) });
}

function Row({ service, day }: { day?: Availability; service: ServiceRow }) {
  const state = serviceState(service);
  const fullName = `${service.namespace}/${service.name}`;
  return (
    <tr id={`service:${fullName}`} data-state={state.key}>
      <td title={stateHint(service)}>
        <Mark {...serviceMark(service, words)} />
      </td>
      <th scope="row" class="clip" title={fullName}>
        <a href={servicePath(service.namespace, service.name)}>
          <span class="muted">{service.namespace}/</span>
          {service.name}
        </a>
      </th>
      {state.key === "pending" ? (
        <Why text={whyPending(service, words)} columns={3} />
      ) : (
        <Assigned service={service} />
      )}
      {state.key === "unannounced" ? null : (
        <>
          <td class="clip" title={service.ports.join(", ")} data-label={t("column.ports")}>
            {service.ports.join(", ")}
          </td>
          <td class="number" data-label={t("column.endpoints")}>
            {words.number(service.endpointsReady)}
          </td>
        </>
      )}
      <td class="day" data-label={t("column.past")}>
        {day && <AvailabilityStrip availability={day} isUnchecked={service.health === "announced"} isSmall />}
        {day && <span class="muted">{upShare(day)}</span>}
      </td>
      <td class="number" data-label={t("column.age")}>
        <Age at={service.createdAt} />
      </td>
    </tr>
  );
}

function Assigned({ service }: { service: ServiceRow }) {
  return (
    <>
      <td class="address" data-label={t("column.address")}>
        <Lines items={service.addresses} />
        {service.externalTrafficPolicy === "Local" && (
          <span class="tag" title="externalTrafficPolicy: Local">
            Local
          </span>
        )}{" "}
        {service.asksForEgress && (
          <span class="tag" title="metallb.io/egress">
            {t("services.egress")}
          </span>
        )}{" "}
        {service.isServedFromAll && (
          <span class="tag" title="metallb.io/serve-from: all-nodes">
            {t("services.allNodes")}
          </span>
        )}
      </td>
      <td class="clip" title={service.pool} data-label={t("column.pool")}>
        {service.pool === undefined ? "–" : <a href={poolPath(service.pool)}>{service.pool}</a>}
      </td>
      {service.announcers.length > 0 ? (
        <td data-label={t("column.announcer")}>
          <AnnouncerList announcers={service.announcers} />
        </td>
      ) : (
        <Why text={service.pending ? words.reason(service.pending) : t("announcer.nobody")} columns={3} />
      )}
    </>
  );
}

/** One line, because hundreds of rows may have the same reason. The Service's page has all of it. */
function Why({ text, columns: span }: { text: string; columns: number }) {
  return (
    <td colspan={span} class="why clip" title={text} data-label={t("column.why")}>
      <Sentence text={text} />
    </td>
  );
}
