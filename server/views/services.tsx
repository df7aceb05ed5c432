/** @jsxImportSource hono/jsx */

import { servicePhases } from "#core/cluster/mod.ts";
import type { Availability, ServicePage, ServiceQuery, ServiceRow, ServiceSort } from "#core/report/mod.ts";
import { whyPending } from "../explanation.ts";
import type { MessageKey } from "../i18n/mod.ts";
import { upShare } from "../incident_text.ts";
import { serviceMark, serviceState } from "../service_state.ts";
import { AvailabilityStrip } from "./chart/past_strip.tsx";
import { region, regionLink } from "./hx.ts";
import { AnnouncerList } from "./parts/announcers.tsx";
import { Empty } from "./parts/empty.tsx";
import { Mark } from "./parts/mark.tsx";
import { Pager } from "./parts/pager.tsx";
import { SearchForm } from "./parts/search_form.tsx";
import { sortedColumn } from "./parts/sorted_column.tsx";
import { type Column, type ColumnWidth, Table } from "./parts/table.tsx";
import { Age } from "./parts/time.tsx";
import { poolPath, servicePath, serviceQueryDefault, servicesPath } from "./paths.ts";
import { t, words } from "./reader.ts";

const regionId = "services";
export const serviceStates = [
  "all",
  "assigned",
  "pending",
  "answers",
  "unchecked",
  "down",
  "unannounced",
  "partial",
  ...servicePhases,
] as const;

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
      <div class="toolbar">
        <SearchForm
          path="/services"
          regionId={regionId}
          search={query.search}
          placeholder={t("services.search")}
          keep={keptBySearch(query)}
        />
        <StateFilter query={query} counts={services.counts} />
        <Pager {...services} regionId={regionId} urlOf={(page) => servicesPath({ ...query, page })} />
      </div>
      {services.total === 0 ? <NoServices query={query} /> : <ServiceTable {...props} />}
    </div>
  );
}

/** A search begins at the first page and keeps order, filter and page size. */
function keptBySearch(query: ServiceQuery): Record<string, string> {
  const url = new URL(servicesPath({ ...query, search: "", page: 1 }), "http://console");
  return Object.fromEntries(url.searchParams);
}

function StateFilter({ query, counts }: { query: ServiceQuery; counts: ServicePage["counts"] }) {
  return (
    <nav class="switch" aria-label={t("services.filter")}>
      {serviceStates
        .filter((state) => !counts || counts[state] !== undefined || state === query.state)
        .map((state) => (
          <a
            aria-current={state === query.state ? "true" : undefined}
            {...regionLink(servicesPath({ ...query, ...orderFor(state, query), state, page: 1 }), regionId)}
          >
            {t(`services.state.${state}`)}
            {counts === undefined ? null : <span class="number">{words.number(counts[state] ?? 0)}</span>}
          </a>
        ))}
    </nav>
  );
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
    return (
      <Empty title={t("services.nothing")}>
        <p>
          <a href="/services">{t("services.showAll")}</a>
        </p>
      </Empty>
    );
  }
  return (
    <Empty
      title={t("services.none")}
      command="kubectl expose deployment my-app --port 80 --type LoadBalancer"
    >
      <p>{t("services.noneHint")}</p>
    </Empty>
  );
}

interface ServiceColumn {
  label: Extract<MessageKey, `column.${string}`>;
  sort?: ServiceSort;
  width?: ColumnWidth;
  isNumber?: boolean;
}

const columns: readonly ServiceColumn[] = [
  { label: "column.state", sort: "state", width: 11 },
  { label: "column.service", sort: "name" },
  { label: "column.address", sort: "address", width: 11 },
  { label: "column.pool", sort: "pool", width: 8 },
  { label: "column.announcer", width: 12 },
  { label: "column.ports", width: 8 },
  { label: "column.endpoints", width: 5, isNumber: true },
  { label: "column.policy", width: 8 },
  { label: "column.past", sort: "availability", width: 9 },
  { label: "column.age", sort: "age", width: 7, isNumber: true },
];

function ServiceTable({ services, days, query }: ServicesProps) {
  return (
    <Table caption={t("services.caption")} columns={columns.map((column) => withSortLink(column, query))}>
      {services.rows.map((service, index) => (
        <Row day={days[index]} service={service} />
      ))}
    </Table>
  );
}

function withSortLink({ label, sort, ...rest }: ServiceColumn, query: ServiceQuery): Column {
  const column = { label: t(label), ...rest };
  if (sort === undefined) return column;
  return sortedColumn(column, sort, query, regionId, (sorted) =>
    servicesPath({ ...query, ...sorted, page: 1 }),
  );
}

function Row({ service, day }: { day?: Availability; service: ServiceRow }) {
  const state = serviceState(service);
  const fullName = `${service.namespace}/${service.name}`;
  return (
    <tr id={`service:${fullName}`} data-state={state.key}>
      <td title={service.unchecked && t("summary.unchecked", { why: words.reason(service.unchecked) })}>
        <Mark {...serviceMark(service, words)} />
      </td>
      <th scope="row" class="clip" title={fullName}>
        <a href={servicePath(service.namespace, service.name)}>
          <span class="muted">{service.namespace}/</span>
          {service.name}
        </a>
      </th>
      {state.key === "pending" ? (
        <Why text={whyPending(service, words)} label={t("column.why")} columns={3} />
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
          <td data-label={t("column.policy")}>{service.externalTrafficPolicy}</td>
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
        {service.addresses.map((address) => (
          <div>{address}</div>
        ))}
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
        <Why
          text={service.pending ? words.reason(service.pending) : t("announcer.nobody")}
          label={t("column.why")}
          columns={4}
        />
      )}
    </>
  );
}

/** One line, because hundreds of rows may have the same reason. The Service's page has all of it. */
function Why({ text, label, columns: span }: { text: string; label: string; columns: number }) {
  return (
    <td colspan={span} class="why clip" title={text} data-label={label}>
      {text}
    </td>
  );
}
