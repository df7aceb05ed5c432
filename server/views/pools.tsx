/** @jsxImportSource hono/jsx */

import type { PoolAllocation, PoolSummary } from "#core/report/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { NewObject } from "./actions/object_list.tsx";
import { region } from "./hx.ts";
import { Code, Lines } from "./parts/blocks.tsx";
import { Mark } from "./parts/inline.tsx";
import { ListToolbar } from "./parts/list_toolbar.tsx";
import { PoolMeters } from "./parts/pool_meter.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { type PoolQuery, poolPath, poolsPath, servicesPath } from "./paths.ts";
import { may, ownNamespace, t, words } from "./reader.ts";

interface PoolsProps {
  pools: readonly PoolSummary[];
  /** There are no pools at all, regardless of the search. */
  isEmpty: boolean;
  query: PoolQuery;
}

const regionId = "pools";

export function PoolsRegion(props: PoolsProps) {
  const { isEmpty, query } = props;
  return (
    <div {...region(regionId, poolsPath(query), ["pools"])} class="stack">
      {isEmpty ? (
        <NoPools />
      ) : (
        <>
          <ListToolbar list="pools" urlOf={() => poolsPath(query)} />
          <PoolTable {...props} />
        </>
      )}
    </div>
  );
}

function PoolTable({ pools, query }: PoolsProps) {
  return (
    <ListTable<PoolSummary>
      caption={t("pools.caption")}
      rows={pools}
      sorting={{ regionId, query, urlOf: poolsPath }}
      empty={<p class="muted">{t("search.nothing", { search: query.search })}</p>}
      rowAttributes={({ name }) => ({ id: `pool:${name}` })}
      columns={[
        column.name({ label: t("column.pool"), sort: "name" }, 14, ({ name }) => name, poolPath),
        column.long({ label: t("pools.use"), sort: "use" }, "rest", (pool) => <PoolMeters pool={pool} />),
        column.address(t("pools.ranges"), 17, (pool) => <Ranges pool={pool} />),
        column.text(t("pools.advertised"), 12, (pool) => <Advertisements pool={pool} />),
        column.text(t("pools.giving"), 12, (pool) => <AllowedServices pool={pool} />),
        column.number({ label: t("nav.services"), sort: "services" }, 7, ({ name, serviceCount }) => (
          <a href={servicesPath({ search: `pool:${name}` })}>{words.number(serviceCount)}</a>
        )),
      ]}
    />
  );
}

const rangesShownMax = 3;

/** The ranges as declared; a long list is cut, and complete on the pool's own page. */
export function Ranges({ pool, all = false }: { pool: PoolSummary; all?: boolean }) {
  const { ranges, dhcpInterface } = pool;
  if (dhcpInterface !== undefined) return <div>DHCP ({dhcpInterface})</div>;
  const shown = all ? ranges : ranges.slice(0, rangesShownMax);
  return (
    <>
      <Lines items={shown} />
      {ranges.length > shown.length ? (
        <div class="muted">{t("pools.moreRanges", { count: ranges.length - shown.length })}</div>
      ) : null}
    </>
  );
}

/** The advertisements that cover the pool, or a warning that it has none and is unreachable. */
export function Advertisements({ pool }: { pool: PoolSummary }) {
  const all = [
    ...pool.l2Advertisements.map((name) => ({ name, protocol: "L2" })),
    ...pool.bgpAdvertisements.map((name) => ({ name, protocol: "BGP" })),
  ];
  if (all.length === 0) return <Mark tone="critical" word={t("pools.unadvertised")} />;
  return (
    <>
      {all.map(({ name, protocol }) => (
        <span class="announcer" title={name}>
          <span class="clip">{name}</span> <small class="tag">{protocol}</small>
        </span>
      ))}
    </>
  );
}

/** Which Services can use the pool; the labels are on its own page. */
export function AllowedServices({ pool, all = false }: { pool: PoolSummary; all?: boolean }) {
  const { allocation, autoAssign, avoidBuggyIPs } = pool;
  const whom = allocation === undefined ? "pools.automatic" : "pools.selected";
  return (
    <>
      {autoAssign ? t(whom) : t("pools.onRequest")}
      {allocation && <Lines items={allocationLines(allocation, all)} kind="muted" />}
      {avoidBuggyIPs ? <div class="muted">{t("pools.avoidsBuggy")}</div> : null}
    </>
  );
}

/** Namespaces by name or label, and Services by label. */
function allocationLines(allocation: PoolAllocation, all: boolean): string[] {
  const { priority, namespaces, namespaceSelectors, serviceSelectors } = allocation;
  const selectors = [
    ...(namespaces.length > 0 ? [t("pools.namespaces", { names: namespaces.join(", ") })] : []),
    ...namespaceSelectors.map((selector) => t("pools.namespacesWith", { selector })),
    ...serviceSelectors.map((selector) => t("pools.servicesWith", { selector })),
  ];
  const order = priority === 0 ? [] : [t("pools.priority", { priority })];
  return all ? [...selectors, ...order] : order;
}

/** The way into an empty cluster. */
export function NoPools() {
  return (
    <div class="welcome">
      <h2>{t("setup.welcome")}</h2>
      <p>{t("setup.welcomeHint")}</p>
      {may("create", { kind: "IPAddressPool" }) ? (
        <p class="actions">
          <a class="button primary" href="/setup">
            {t("setup.start")}
          </a>
          <a href="/setup?protocol=bgp">{t("setup.startBgp")}</a>
        </p>
      ) : (
        <p class="muted">{t("setup.forbidden")}</p>
      )}
      <details>
        <summary class="muted">{t("setup.kubectl")}</summary>
        <Code text={command()} />
      </details>
    </div>
  );
}

/** `kubectl apply` would overwrite existing objects that have these common names. */
const command = (): string => shell`kubectl -n ${ownNamespace()} create --save-config -f - <<'EOF'
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: first-pool }
spec: { addresses: [192.168.1.240-192.168.1.250] }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: { name: example }
spec: { ipAddressPools: [first-pool] }
EOF`;

export function PoolsButtons() {
  return (
    <>
      {may("create", { kind: "IPAddressPool" }) ? (
        <a class="button" href="/setup">
          {t("setup.start")}
        </a>
      ) : null}
      <NewObject kind="IPAddressPool" />
    </>
  );
}
