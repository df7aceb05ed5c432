/** @jsxImportSource hono/jsx */

import type {
  Availability,
  ClusterTraffic,
  Forecast,
  HistoryRow,
  NetworkMap,
  Overview,
} from "#core/report/mod.ts";
import { topics } from "#core/report/shapes/mod.ts";
import { Figures } from "./figures.tsx";
import { ForecastCard, ForecastSection } from "./forecast.tsx";
import { largeRegionThrottleMs, region } from "./hx.ts";
import { NetworkMapView } from "./network/network_map.tsx";
import { type WhatIf, WhatIfForm, WhatIfResult } from "./network/what_if.tsx";
import { TrafficSection } from "./node_traffic.tsx";
import { Section } from "./parts/blocks.tsx";
import { PoolMeters } from "./parts/pool_meter.tsx";
import { Timeline } from "./parts/timeline.tsx";
import { poolPath, whatIfPath } from "./paths.ts";
import { fullestFirst, sortPools } from "./pool_order.ts";
import { NoPools } from "./pools.tsx";
import { ProblemCards } from "./problems.tsx";
import { t } from "./reader.ts";
import { LeadershipLine } from "./strip.tsx";

interface OverviewProps {
  overview: Overview;
  map: NetworkMap | undefined;
  traffic: ClusterTraffic | undefined;
  /** Shown on the map instead of the present. */
  whatIf: WhatIf | undefined;
  history: readonly HistoryRow[];
  availability: Availability;
  forecast: Forecast | undefined;
}

const regionId = "overview";
const poolsShownMax = 4;
const manyServices = 1_000;

/** The first screen says whether everything works, and which address is where. A prediction is expensive, so it is only renewed with the slow tick. */
export function OverviewRegion(props: OverviewProps) {
  const { overview, whatIf, history, availability } = props;
  const { problems, pools, services, leadership } = overview;
  const everyMs = services.total > manyServices ? largeRegionThrottleMs : undefined;
  const isNew = pools.length === 0 && services.assigned === 0;
  const { hints = [], alarms = [] } = Object.groupBy(problems, ({ severity }) =>
    severity === "info" ? "hints" : "alarms",
  );
  return (
    <div {...region(regionId, whatIfPath(whatIf), whatIf ? [] : topics, everyMs)} class="stack overview">
      {isNew ? <NoPools /> : <Figures overview={overview} />}
      {leadership && <LeadershipLine leadership={leadership} />}
      {alarms.length > 0 && (
        <div id="problems">
          <ProblemCards problems={alarms} />
        </div>
      )}
      {!isNew && (
        <div class="glances">
          <Network {...props} />
          <PoolGlance pools={pools} />
          <Timeline rows={history} availability={availability} isUnchecked={services.answering === 0} />
        </div>
      )}
      <div class="folds">
        {hints.length > 0 && (
          <Section name="hints" title={t("overview.hints", { count: hints.length })} isFolded>
            <ProblemCards problems={hints} />
          </Section>
        )}
        {!isNew && <TrafficSection {...props} />}
        {!isNew && !whatIf && <ForecastSection {...props} />}
      </div>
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
      <NetworkMapView map={{ ...shown, pods: [] }} />
      <div role="status">{whatIf && <WhatIfResult whatIf={whatIf} />}</div>
      {whatIf?.event === "fails" && <ForecastCard forecast={forecast} node={whatIf.node} />}
    </section>
  );
}

function PoolGlance({ pools }: { pools: Overview["pools"] }) {
  if (pools.length === 0) return <NoPools />;
  const hidden = pools.length - poolsShownMax;
  const all = (
    <a href="/pools">{hidden > 0 ? t("overview.morePools", { count: hidden }) : t("overview.allPools")}</a>
  );
  return (
    <Section name="pools" id="pools-glance" title={t("nav.pools")} aside={all}>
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
    </Section>
  );
}
