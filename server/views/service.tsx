/** @jsxImportSource hono/jsx */

import type { HistoryRow, ServiceDetail } from "#core/report/mod.ts";
import { briefSummaryOf } from "../explanation.ts";
import { serviceRemedy } from "../problem_text.ts";
import { serviceMark, serviceState } from "../service_state.ts";
import { ServiceActions } from "./actions/address_form.tsx";
import { TrafficCharts } from "./chart/traffic_chart.tsx";
import { ForecastSection } from "./forecast.tsx";
import { region } from "./hx.ts";
import { type Past, PastSection } from "./incidents.tsx";
import { NetworkMapView } from "./network/network_map.tsx";
import { AnnouncerList, ShareList } from "./parts/announcers.tsx";
import { Fact, Section } from "./parts/blocks.tsx";
import { Folded } from "./parts/folded.tsx";
import { SubjectHistory } from "./parts/history_list.tsx";
import { Age, Mark, plainLink } from "./parts/inline.tsx";
import { PathView } from "./path_view.tsx";
import { listPath, poolPath, servicePath } from "./paths.ts";
import { RemedyText } from "./problems.tsx";
import { t, words } from "./reader.ts";
import { ServiceCheck, ServiceEgress } from "./service_check.tsx";
import { ServiceEvents } from "./service_events.tsx";

const regionId = "service";

interface ServiceProps {
  service: ServiceDetail;
  history: readonly HistoryRow[];
  past: Past;
  /** Pools to move it to. */
  pools: readonly string[];
  /** The nodes with a speaker. */
  nodes: readonly string[];
}

export function ServiceRegion({ service, pools, nodes, history, past }: ServiceProps) {
  const url = servicePath(service.namespace, service.name);
  const { summary, details } = briefSummaryOf(service, words);
  const remedy = serviceRemedy(service.problem, words);
  return (
    <div {...region(regionId, url, ["services", "layer2", "bgp", "history"])} class="stack">
      <ServiceFacts service={service} />
      <Section name="path" title={t("path.title")} aside={plainLink(`/api/v1${url}/explain`, t("path.json"))}>
        <p class="summary" data-utc="">
          {summary}
        </p>
        <Folded details={details} />
        {remedy === undefined ? null : <RemedyText text={remedy} />}
        {service.map && service.addresses.length > 0 ? <NetworkMapView map={service.map} /> : null}
        <details
          id="steps"
          class="steps"
          open={!service.phase && (serviceState(service).key !== "announced" || !service.isReachable)}
        >
          <summary>{t("playground.why")}</summary>
          <PathView trace={service.trace} />
        </details>
      </Section>
      <PastSection past={past} isUnchecked={service.health === "announced"} />
      <ForecastSection forecast={service.forecast} />
      <ServiceCheck service={service} />
      <ServiceEgress egress={service.egress} />
      <TrafficCharts series={service.throughput} />
      <ServiceActions service={service} pools={pools} nodes={nodes} />
      <SubjectHistory
        rows={history}
        subject={{ is: "service", name: `${service.namespace}/${service.name}` }}
      />
      <ServiceEvents events={service.events} />
    </div>
  );
}

function ServiceFacts({ service }: { service: ServiceDetail }) {
  const isAtLayer2 = service.announcers.some(({ protocol }) => protocol === "layer2");
  return (
    <dl class="facts">
      <Fact name={t("column.state")}>
        <Mark {...serviceMark(service, words)} />
      </Fact>
      <Fact name={t("column.address")} kind="address">
        {service.addresses.length === 0
          ? "–"
          : service.addresses.map((address) => (
              <div>
                {isAtLayer2 ? <a href={listPath("/layer2", { search: address })}>{address}</a> : address}
              </div>
            ))}
      </Fact>
      <Fact name={t("column.pool")}>
        {service.pool === undefined ? "–" : <a href={poolPath(service.pool)}>{service.pool}</a>}
      </Fact>
      <Fact name={t("column.announcer")}>
        <AnnouncerList announcers={service.announcers} />
      </Fact>
      <Fact name={t("column.shares")}>{service.shares && <ShareList shares={service.shares} />}</Fact>
      <Fact name={t("column.owner")}>{service.owner && `${service.owner.by} ${service.owner.name}`}</Fact>
      <Fact name={t("column.ports")}>
        {service.ports.map((port, index) => portText(port, service.targetPorts?.[index])).join(", ")}
      </Fact>
      <Fact name={t("service.selector")}>{service.selector}</Fact>
      <Fact name={t("column.endpoints")} kind="number">
        {words.number(service.endpointsReady)}
      </Fact>
      <Fact name="externalTrafficPolicy">{service.externalTrafficPolicy}</Fact>
      <Fact name={t("column.age")} kind="number">
        <Age at={service.createdAt} />
      </Fact>
    </dl>
  );
}

/** Such as "80/TCP → 8080". */
function portText(port: string, target: string | undefined): string {
  return target === undefined || port.startsWith(`${target}/`) ? port : `${port} → ${target}`;
}
