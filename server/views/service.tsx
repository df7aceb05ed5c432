/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { Instant } from "#core/cluster/mod.ts";
import type { HistoryRow, ServiceDetail } from "#core/report/mod.ts";
import { summaryOf } from "../explanation.ts";
import type { Words } from "../i18n/mod.ts";
import { remedyAfter } from "../problem_text.ts";
import { serviceMark, serviceState } from "../service_state.ts";
import { ServiceActions } from "./actions/service_actions.tsx";
import { TrafficCharts } from "./chart/traffic_chart.tsx";
import { region } from "./hx.ts";
import { type Past, PastSection } from "./incidents.tsx";
import { Heading } from "./layout.tsx";
import { NetworkMapView } from "./network/network_map.tsx";
import { AnnouncerList } from "./parts/announcers.tsx";
import { Empty } from "./parts/empty.tsx";
import { SubjectHistory } from "./parts/history_list.tsx";
import { column, ListTable } from "./parts/list_table.tsx";
import { Mark } from "./parts/mark.tsx";
import { Quoted } from "./parts/quoted.tsx";
import { ShareList } from "./parts/shares.tsx";
import { Age } from "./parts/time.tsx";
import { PathView } from "./path_view.tsx";
import { listPath, poolPath, servicePath, servicesPath } from "./paths.ts";
import { RemedyText } from "./problems.tsx";
import { ServiceCheck } from "./service_check.tsx";
import { ServiceEgress } from "./service_egress.tsx";

const regionId = "service";

interface ServiceProps {
  service: ServiceDetail;
  /** The last events; absent if there is no history. */
  history?: readonly HistoryRow[] | undefined;
  past?: Past;
  /** Pools to move it to; absent: the console is read-only. */
  pools?: readonly string[];
  now: Instant;
  words: Words;
}

export function ServicePage(props: ServiceProps) {
  const { namespace, name } = props.service;
  return (
    <Frame namespace={namespace} name={name} words={props.words}>
      <ServiceRegion {...props} />
    </Frame>
  );
}

export function ServiceGonePage(props: ServiceGoneProps) {
  return (
    <Frame {...props}>
      <ServiceGone {...props} />
    </Frame>
  );
}

interface ServiceGoneProps {
  namespace: string;
  name: string;
  words: Words;
}

function Frame({ namespace, name, words, children }: ServiceGoneProps & { children: Child }) {
  return (
    <>
      <nav class="crumbs" aria-label={words.t("crumbs.label")}>
        <a href="/services">{words.t("nav.services")}</a>
        <a href={servicesPath({ search: `${namespace}/` })}>{namespace}</a>
      </nav>
      <Heading title={name} />
      {children}
    </>
  );
}

export function ServiceRegion({ service, pools, history, past, now, words }: ServiceProps) {
  const url = servicePath(service.namespace, service.name);
  const summary = summaryOf(service, words);
  const remedy = remedyAfter(summary, service.problem, words);
  return (
    <div {...region(regionId, url, ["services", "layer2", "bgp", "history"])} class="stack">
      <ServiceFacts service={service} now={now} words={words} />
      <section aria-labelledby="path-title">
        <div class="title">
          <h2 id="path-title">{words.t("path.title")}</h2>
          <a href={`/api/v1${url}/explain`} hx-boost="false">
            {words.t("path.json")}
          </a>
        </div>
        <p class="summary" data-utc="">
          {summary}
        </p>
        {remedy === undefined ? null : <RemedyText text={remedy} words={words} />}
        {service.map && service.addresses.length > 0 ? (
          <NetworkMapView map={service.map} words={words} />
        ) : null}
        <details
          id="steps"
          class="steps"
          open={serviceState(service).key !== "announced" || !service.isReachable}
        >
          <summary>{words.t("playground.why")}</summary>
          <PathView trace={service.trace} words={words} />
        </details>
      </section>
      {past && (
        <PastSection past={past} isUnchecked={service.health === "announced"} now={now} words={words} />
      )}
      <ServiceCheck service={service} now={now} words={words} />
      <ServiceEgress egress={service.egress} words={words} />
      <TrafficCharts series={service.throughput} words={words} />
      {pools === undefined ? null : (
        <ServiceActions service={service} pools={pools} now={now} words={words} />
      )}
      {history === undefined ? null : (
        <SubjectHistory
          rows={history}
          subject={{ is: "service", name: `${service.namespace}/${service.name}` }}
          now={now}
          words={words}
        />
      )}
      <Events service={service} now={now} words={words} />
    </div>
  );
}

/** Shown if there is no such Service; the page fills itself once there is one. */
export function ServiceGone({ namespace, name, words }: ServiceGoneProps) {
  const title = words.t("message.noService", { name: `${namespace}/${name}` });
  return (
    <div {...region(regionId, servicePath(namespace, name), ["services"])} class="stack">
      <Empty title={title} command={`kubectl -n ${namespace} get service ${name}`}>
        <p>
          <a href="/services">{words.t("services.showAll")}</a>
        </p>
      </Empty>
    </div>
  );
}

function ServiceFacts({ service, now, words }: ServiceProps) {
  const { t } = words;
  return (
    <dl class="facts">
      <div>
        <dt>{t("column.state")}</dt>
        <dd>
          <Mark {...serviceMark(service, words)} />
        </dd>
      </div>
      <div>
        <dt>{t("column.address")}</dt>
        <dd class="address">
          {service.addresses.length === 0
            ? "–"
            : service.addresses.map((address) => (
                <div>
                  <a href={listPath("/layer2", { search: address })}>{address}</a>
                </div>
              ))}
        </dd>
      </div>
      <div>
        <dt>{t("column.pool")}</dt>
        <dd>{service.pool === undefined ? "–" : <a href={poolPath(service.pool)}>{service.pool}</a>}</dd>
      </div>
      <div>
        <dt>{t("column.announcer")}</dt>
        <dd>
          {service.announcers.length === 0 ? (
            "–"
          ) : (
            <AnnouncerList announcers={service.announcers} words={words} />
          )}
        </dd>
      </div>
      {service.shares ? (
        <div>
          <dt>{t("column.shares")}</dt>
          <dd>
            <ShareList shares={service.shares} words={words} />
          </dd>
        </div>
      ) : null}
      {service.owner ? (
        <div>
          <dt>{t("column.owner")}</dt>
          <dd>
            {service.owner.by} {service.owner.name}
          </dd>
        </div>
      ) : null}
      <div>
        <dt>{t("column.ports")}</dt>
        <dd>{service.ports.join(", ")}</dd>
      </div>
      <div>
        <dt>{t("column.endpoints")}</dt>
        <dd class="number">{words.number(service.endpointsReady)}</dd>
      </div>
      <div>
        <dt>externalTrafficPolicy</dt>
        <dd>{service.externalTrafficPolicy}</dd>
      </div>
      <div>
        <dt>{t("column.age")}</dt>
        <dd class="number">
          <Age at={service.createdAt} now={now} words={words} />
        </dd>
      </div>
    </dl>
  );
}

function Events({ service, now, words }: ServiceProps) {
  const { t } = words;
  return (
    <section aria-labelledby="events-title">
      <h2 id="events-title">{t("events.title")}</h2>
      {service.events.length === 0 ? (
        <p class="muted">{t("events.none")}</p>
      ) : (
        <ListTable<ServiceDetail["events"][number]>
          caption={t("events.title")}
          rows={service.events}
          columns={[
            column.number(t("events.ago"), 8, ({ at }) => <Age at={at} now={now} words={words} />),
            column.text(t("events.reason"), 14, ({ type, reason }) => (
              <Mark tone={type === "Warning" ? "warning" : "idle"} word={reason} />
            )),
            column.long(t("events.message"), "rest", ({ message }) => <Quoted text={message} />),
            column.text(t("events.source"), 14, ({ source }) => source),
            column.number(t("events.count"), 6, ({ count }) => words.number(count)),
          ]}
        />
      )}
    </section>
  );
}
