/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { type ServicePhase, servicePhases } from "#core/cluster/mod.ts";
import type {
  ClusterTraffic,
  Forecast,
  HistoryRow,
  NetworkMap,
  Overview,
  ServiceQuery,
} from "#core/report/mod.ts";
import { downCount, sessionCondition, topics } from "#core/report/shapes/mod.ts";
import { ForecastCard, ForecastSection } from "./forecast.tsx";
import { largeRegionThrottleMs, region } from "./hx.ts";
import { type Past, PastSection } from "./incidents.tsx";
import { NetworkMapView } from "./network/network_map.tsx";
import { type WhatIf, WhatIfForm, WhatIfResult } from "./network/what_if.tsx";
import { TrafficSection } from "./node_traffic.tsx";
import { Fact, Section } from "./parts/blocks.tsx";
import { HistoryList } from "./parts/history_list.tsx";
import { PoolMeters } from "./parts/pool_meter.tsx";
import { historyPath, poolPath, servicesPath, whatIfPath } from "./paths.ts";
import { fullestFirst, sortPools } from "./pool_order.ts";
import { NoPools } from "./pools.tsx";
import { ProblemCards } from "./problems.tsx";
import { t, words } from "./reader.ts";
import { LeadershipLine } from "./strip.tsx";

interface OverviewProps {
  overview: Overview;
  map: NetworkMap | undefined;
  traffic: ClusterTraffic | undefined;
  /** Shown on the map instead of the present. */
  whatIf: WhatIf | undefined;
  /** Recent announcements and moves. */
  moves: readonly HistoryRow[];
  past: Past;
  forecast: Forecast | undefined;
}

const regionId = "overview";
const poolsShownMax = 6;
const manyServices = 1_000;

/** The whole page below its heading. A prediction is expensive, so it is only renewed with the slow tick. */
export function OverviewRegion(props: OverviewProps) {
  const { overview, whatIf } = props;
  const { problems, pools, services, leadership } = overview;
  const everyMs = services.total > manyServices ? largeRegionThrottleMs : undefined;
  const isNew = pools.length === 0 && services.assigned === 0;
  return (
    <div {...region(regionId, whatIfPath(whatIf), whatIf ? [] : topics, everyMs)} class="stack overview">
      {isNew ? <NoPools /> : <Figures overview={overview} />}
      {leadership === undefined ? null : <LeadershipLine leadership={leadership} />}
      {problems.length === 0 ? null : (
        <Section
          name="attention"
          title={t(problems[0]?.severity === "info" ? "overview.hints" : "overview.attention")}
          id="problems"
        >
          <ProblemCards problems={problems} />
        </Section>
      )}
      {isNew ? null : <TrafficSection {...props} />}
      {isNew ? null : <PastSection {...props} isUnchecked={services.answering === 0} />}
      {isNew ? null : <Network {...props} />}
      {isNew || whatIf ? null : <ForecastSection {...props} />}
      {isNew ? null : <Glances {...props} />}
    </div>
  );
}

function Network({ overview, map, whatIf, forecast }: OverviewProps) {
  const shown = whatIf?.result.map ?? map;
  if (!shown) return null;
  const nodes = overview.speakers.filter(({ answers }) => answers).map(({ node }) => node);
  return (
    <section id="network" aria-labelledby="network-title" data-predicted={whatIf && ""}>
      <div class="title">
        <h2 id="network-title">
          {whatIf ? t(`whatIf.title.${whatIf.event}`, { node: whatIf.node }) : t("network.title")}
        </h2>
        <WhatIfForm nodes={nodes} whatIf={whatIf} regionId={regionId} />
      </div>
      <NetworkMapView map={shown} />
      <div role="status">{whatIf && <WhatIfResult whatIf={whatIf} />}</div>
      {whatIf?.event === "fails" && <ForecastCard forecast={forecast} node={whatIf.node} />}
    </section>
  );
}

function Glances({ overview, moves }: OverviewProps) {
  return (
    <div id="glances" class="columns">
      <Section name="pools" title={t("nav.pools")} all="/pools">
        <PoolGlance pools={overview.pools} />
      </Section>
      <Section
        name="moves"
        title={t("overview.moves")}
        all={historyPath({ group: "announcements" })}
        class="narrow"
      >
        <HistoryList rows={moves} />
      </Section>
    </div>
  );
}

/** The cluster in one line. A Service that cannot be checked is no fault, so it leads with those that are down. */
function Figures({ overview: { services, sessions, speakers } }: { overview: Overview }) {
  const down = downCount(services);
  const { losing = 0 } = services;
  const link = (state: ServiceQuery["state"], label: "answering" | "unchecked" | ServicePhase, count = 0) =>
    count > 0 && (
      <a class="muted" href={servicesPath({ state })}>
        {t(`figures.${label}`, { count })}
      </a>
    );
  const byCondition = Object.groupBy(speakers, ({ condition }) => condition);
  const [working = 0, off = 0, unknown = 0] = [byCondition.working, byCondition.off, byCondition.unknown].map(
    (all) => all?.length,
  );
  const { up = [], unknown: unknownSessions = [] } = Object.groupBy(sessions, sessionCondition);
  const faulty = speakers.filter(({ networkFault }) => networkFault).length;
  const drained = speakers.filter(({ isDraining }) => isDraining).length;
  return (
    <dl class="figures">
      <Figure
        term={
          down > 0 ? <a href={servicesPath({ state: "down" })}>{t("figures.down")}</a> : t("figures.down")
        }
        of={[down, services.total]}
      >
        {link("answers", "answering", services.answering)}
        {losing > 0 && (
          <a href={servicesPath({ state: "losing" })}>{t("figures.losing", { count: losing })}</a>
        )}
        {link("unchecked", "unchecked", services.reachable - services.answering - losing)}
        {servicePhases.map((phase) => link(phase, phase, services[phase]))}
        {services.pending > 0 && (
          <a href={servicesPath({ state: "pending" })}>{t("figures.pending", { count: services.pending })}</a>
        )}
      </Figure>
      <Figure term={t("figures.nodes")} of={[working, speakers.length - off]} unknown={unknown}>
        {faulty > 0 && <a href="/speakers">{t("figures.networkFault", { count: faulty })}</a>}
        {off > 0 && (
          <a class="muted" href="/speakers">
            {t("figures.off", { count: off })}
          </a>
        )}
        {drained > 0 && <a href="/speakers">{t("figures.drained", { count: drained })}</a>}
      </Figure>
      {sessions.length > 0 && (
        <Figure
          term={t("figures.sessions")}
          of={[up.length, sessions.length]}
          unknown={unknownSessions.length}
        />
      )}
    </dl>
  );
}

interface FigureProps {
  term: Child;
  of: readonly [part: number, all: number];
  /** The number of those about which nothing is known. They are left out of the fraction. */
  unknown?: number;
  children?: Child;
}

function Figure({ term, of: [part, all], unknown = 0, children }: FigureProps) {
  return (
    <Fact name={term}>
      <span class="figure">
        {unknown > 0 && unknown === all ? "?" : words.number(part)}{" "}
        <small>/ {words.number(unknown < all ? all - unknown : all)}</small>
      </span>
      {unknown > 0 && <span class="muted">{t("figures.unknown", { count: unknown })}</span>}
      {children}
    </Fact>
  );
}

function PoolGlance({ pools }: { pools: Overview["pools"] }) {
  if (pools.length === 0) return <NoPools />;
  return (
    <>
      <ul class="glance">
        {sortPools(pools, fullestFirst)
          .slice(0, poolsShownMax)
          .map((pool) => (
            <li>
              <a class="clip" href={poolPath(pool.name)} title={pool.name}>
                {pool.name}
              </a>
              <PoolMeters pool={pool} />
            </li>
          ))}
      </ul>
      {pools.length > poolsShownMax ? (
        <p class="more">
          <a href="/pools">{t("overview.morePools", { count: pools.length - poolsShownMax })}</a>
        </p>
      ) : null}
    </>
  );
}
