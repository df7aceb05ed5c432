/** @jsxImportSource hono/jsx */

import type { Availability, HistoryRow, ServiceDetail } from "#core/report/mod.ts";
import { sentenceOf } from "../effect_text.ts";
import { briefSummaryOf } from "../explanation.ts";
import { serviceRemedy } from "../problem_text.ts";
import { serviceMark } from "../service_state.ts";
import { ServiceActions } from "./actions/address_form.tsx";
import { TrafficCharts } from "./chart/traffic_chart.tsx";
import { ForecastSection } from "./forecast.tsx";
import { region } from "./hx.ts";
import { NetworkMapView } from "./network/network_map.tsx";
import { AnnouncerList, ShareList } from "./parts/announcers.tsx";
import { Fact, Lines, Section } from "./parts/blocks.tsx";
import { Folded } from "./parts/folded.tsx";
import { Age, Mark, Sentence, type Tone } from "./parts/inline.tsx";
import { ActionMenu, ObjectPage } from "./parts/object_page.tsx";
import { Timeline } from "./parts/timeline.tsx";
import { PathView } from "./path_view.tsx";
import { listPath, poolPath, servicePath } from "./paths.ts";
import { RemedyText } from "./problems.tsx";
import { may, t, words } from "./reader.ts";
import { CheckButton, ServiceCheck, ServiceEgress } from "./service_check.tsx";
import { ServiceEvents } from "./service_events.tsx";

interface ServiceProps {
  service: ServiceDetail;
  history: readonly HistoryRow[];
  availability: Availability;
  /** Pools to move it to. */
  pools: readonly string[];
  /** The nodes with a speaker. */
  nodes: readonly string[];
  /** The user has just repeated the delivery check, and waits for its result. */
  hasAskedCheck: boolean;
}

export function ServiceRegion(props: ServiceProps) {
  const { service, pools, nodes, history, availability, hasAskedCheck } = props;
  const { namespace, name } = service;
  const url = servicePath(namespace, name);
  const mark = serviceMark(service, words);
  return (
    <ObjectPage
      region={region("service", hasAskedCheck ? `${url}?done=probe` : url, [
        "services",
        "layer2",
        "bgp",
        "history",
      ])}
      name={name}
      state={<Mark {...mark} />}
      actions={
        <>
          <CheckButton service={service} />
          {may("patch", { kind: "Service", namespace, name }) && (
            <ActionMenu label={t("service.change")}>
              <ServiceActions service={service} pools={pools} nodes={nodes} />
            </ActionMenu>
          )}
        </>
      }
      trouble={
        <>
          <Summary service={service} tone={mark.tone} />
          <UnmetPreference service={service} />
        </>
      }
      facts={<ServiceFacts service={service} />}
      details={
        <>
          <Section name="steps" title={t("service.steps")} isFolded isOpen={service.addresses.length === 0}>
            <PathView trace={service.trace} />
            <a href={`/api/v1${url}/explain`}>{t("path.json")}</a>
          </Section>
          {!hasAskedCheck && <ServiceCheck tries={service.tries} isFolded />}
          <ServiceEgress egress={service.egress} />
          <ForecastSection forecast={service.forecast} />
          <ServiceEvents events={service.events} />
        </>
      }
    >
      {hasAskedCheck && <ServiceCheck tries={service.tries} isFolded={false} />}
      <TrafficPath service={service} />
      <TrafficCharts series={service.throughput} />
      <Timeline
        rows={history}
        subject={{ is: "service", name: `${namespace}/${name}` }}
        availability={availability}
        isUnchecked={service.health === "announced"}
      />
    </ObjectPage>
  );
}

/** A Service that simply answers needs no words. */
function Summary({ service, tone }: { service: ServiceDetail; tone: Tone }) {
  const { clauses, details } = briefSummaryOf(service, words);
  // The first clause names the address and its node, as the facts do.
  const sentences = clauses.slice(service.announcers.length > 0 ? 1 : 0);
  const remedy = serviceRemedy(service.problem, words);
  if (!remedy && sentences.length <= (tone === "good" ? 1 : 0)) return null;
  return (
    <div class="trouble" data-severity={tone}>
      <p class="summary">
        {sentences.map((text) => (
          <>
            <Sentence text={text} />{" "}
          </>
        ))}
      </p>
      {remedy && <RemedyText text={remedy} />}
      <Folded details={details} />
    </div>
  );
}

function UnmetPreference({ service }: { service: ServiceDetail }) {
  const code = "announce.preferred-unmet";
  const why = service.trace.find((step) => step.why.code === code)?.why;
  if (!why) return null;
  return (
    <div class="trouble" data-severity="warning">
      <p class="summary">
        <Sentence text={sentenceOf(why, words)} />
      </p>
      <RemedyText text={words.remedy({ code, why })} />
    </div>
  );
}

/** The map, and why this node announces the address. */
function TrafficPath({ service: { map, addresses, trace } }: { service: ServiceDetail }) {
  if (!map || addresses.length === 0) return null;
  const won = trace.find(({ why }) => /^announce\.(won|last-resort)/.test(why.code));
  return (
    <Section name="path" title={t("path.title")}>
      <NetworkMapView map={map} />
      {won && (
        <p id="why-node" class="more">
          <Sentence text={words.reason(won.why)} />
        </p>
      )}
    </Section>
  );
}

function ServiceFacts({ service }: { service: ServiceDetail }) {
  const { addresses, pool, announcers, shares, owner } = service;
  const isAtLayer2 = announcers.some(({ protocol }) => protocol === "layer2");
  const linked = (address: string) => <a href={listPath("/layer2", { search: address })}>{address}</a>;
  return (
    <>
      <Fact name={t("column.address")} kind="address">
        {addresses.length > 0 && <Lines items={isAtLayer2 ? addresses.map(linked) : addresses} />}
      </Fact>
      <Fact name={t("column.pool")}>{pool && <a href={poolPath(pool)}>{pool}</a>}</Fact>
      <Fact name={t("column.announcer")}>
        {announcers.length > 0 && <AnnouncerList announcers={announcers} />}
      </Fact>
      <Fact name={t("column.shares")}>{shares && <ShareList shares={shares} />}</Fact>
      <Fact name={t("column.owner")}>{owner && `${owner.by} ${owner.name}`}</Fact>
      <Fact name={t("column.ports")}>
        {service.ports.map((port, index) => portText(port, service.targetPorts?.[index])).join(", ")}
      </Fact>
      <Fact name={t("service.selector")}>{service.selector}</Fact>
      <Fact name={t("column.endpoints")} kind="number">
        {words.number(service.endpointsReady)}
      </Fact>
      <Fact name={t("column.policy")}>{service.externalTrafficPolicy}</Fact>
      <Fact name={t("column.age")} kind="number">
        <Age at={service.createdAt} />
      </Fact>
    </>
  );
}

/** Such as "80/TCP → 8080". */
function portText(port: string, target: string | undefined): string {
  return target === undefined || port.startsWith(`${target}/`) ? port : `${port} → ${target}`;
}
