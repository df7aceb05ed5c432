/** @jsxImportSource hono/jsx */

import { serviceKey } from "#core/ipam/mod.ts";
import type { AddressHolder, PoolDetail, Problem } from "#core/report/mod.ts";
import { pageOf } from "#core/report/mod.ts";
import { nobodyMark } from "../service_state.ts";
import { ReserveForm } from "./actions/address_form.tsx";
import { ObjectActions } from "./actions/object_list.tsx";
import { AddressMap, MapLegend } from "./chart/address_map.tsx";
import { HeldBack, ownersOf } from "./held_back.tsx";
import { largeRegionThrottleMs, region } from "./hx.ts";
import { AnnouncerList } from "./parts/announcers.tsx";
import { Empty, Fact, Section } from "./parts/blocks.tsx";
import { Mark, ServiceLink } from "./parts/inline.tsx";
import { Pager } from "./parts/list_toolbar.tsx";
import { ObjectPage } from "./parts/object_page.tsx";
import { PoolMeters, PoolState } from "./parts/pool_meter.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { listPath, pageSizeDefault, poolPath, servicesPath } from "./paths.ts";
import { Policies } from "./pool_policies.tsx";
import { Advertisements, AllowedServices, Ranges } from "./pools.tsx";
import { ProblemCards } from "./problems.tsx";
import { may, t, words } from "./reader.ts";

interface PoolProps {
  pool: PoolDetail;
  /** Page of the list of holders, from 1. */
  page: number;
  /** The problems whose subject is the pool. */
  problems: readonly Problem[];
}

const regionId = "pool";
const largeMap = 512;

export function PoolRegion(props: PoolProps) {
  const { pool, page, problems } = props;
  const { name, policies, cells } = pool;
  const everyMs = cells.length > largeMap ? largeRegionThrottleMs : undefined;
  // For DHCP, only the server knows the free addresses.
  const hasRanges = pool.dhcpInterface === undefined;
  const free = cells.find(({ state }) => state === "free");
  return (
    <ObjectPage
      region={region(regionId, listPath(poolPath(name), { page }), ["pools"], everyMs)}
      name={name}
      state={<PoolState pool={pool} />}
      actions={
        <>
          <ObjectActions target={{ kind: "IPAddressPool", name }} />
          {may("create", { kind: "IPAddressPool" }) && (
            <a class="button" href={`/setup/test?pool=${encodeURIComponent(name)}`}>
              {t("setup.test")}
            </a>
          )}
        </>
      }
      trouble={<ProblemCards problems={problems} />}
      facts={<PoolFacts pool={pool} />}
      details={
        <>
          {policies && <Policies pool={name} policies={policies} />}
          <HeldBack {...props} />
        </>
      }
    >
      {hasRanges && <PoolMap pool={pool} />}
      {hasRanges && free && <ReserveForm pool={name} address={free.first} />}
      <Holders {...props} />
    </ObjectPage>
  );
}

function PoolMap({ pool }: { pool: PoolDetail }) {
  // IPv4 and IPv6 cells have different sizes and get separate maps.
  const byFamily = Object.values(Object.groupBy(pool.cells, ({ first }) => (first.includes(":") ? 6 : 4)));
  return (
    <Section name="map" title={t("map.title")} aside={<MapLegend cells={pool.cells} />}>
      {byFamily.map((cells) => (
        <AddressMap cells={cells} />
      ))}
      {pool.cellSize !== "1" && <p class="more">{t("map.blocks", { size: words.count(pool.cellSize) })}</p>}
    </Section>
  );
}

function PoolFacts({ pool }: { pool: PoolDetail }) {
  return (
    <>
      <Fact name={t("pools.use")} isWide>
        <PoolMeters pool={pool} />
      </Fact>
      <Fact name={t("pools.ranges")} kind="address" isWide>
        <Ranges pool={pool} all />
      </Fact>
      <Fact name={t("pools.advertised")}>
        <Advertisements pool={pool} />
      </Fact>
      <Fact name={t("pools.giving")}>
        <AllowedServices pool={pool} all />
      </Fact>
      <Fact name={t("nav.services")} kind="number">
        <a href={servicesPath({ search: `pool:${pool.name}` })}>{words.number(pool.serviceCount)}</a>
      </Fact>
    </>
  );
}

/** Every address in use, with its Services and announcers. */
function Holders({ pool, page }: PoolProps) {
  const owners = ownersOf(pool);
  const isOwner = ({ address, services }: AddressHolder): boolean =>
    services.some((service) => owners.get(address)?.includes(serviceKey(service)));
  const shown = pageOf(pool.holders, { page, pageSize: pageSizeDefault });
  const urlOf = (to: number): string => listPath(poolPath(pool.name), { page: to });
  return (
    <Section
      name="holders"
      title={t("holders.title")}
      aside={<Pager {...shown} regionId={regionId} urlOf={urlOf} />}
    >
      <ListTable<AddressHolder>
        caption={t("holders.title")}
        rows={shown.rows}
        rowAttributes={({ address }) => ({ id: `holder:${address}` })}
        empty={
          <Empty
            title={t("holders.none")}
            command="kubectl expose deployment my-app --port 80 --type LoadBalancer"
            hint={t("holders.noneHint")}
          />
        }
        columns={[
          column.addressHeader(t("column.address"), 17, (holder) => (
            <>
              {holder.address} {isOwner(holder) && <small class="tag">{t("map.reserved")}</small>}
            </>
          )),
          column.custom(t("nav.services"), "rest", (holder) =>
            servicesCell(holder, isOwner(holder) ? undefined : owners.get(holder.address)),
          ),
          column.text(t("column.announcer"), 21, ({ announcers, ...holder }) =>
            announcers.length === 0 ? (
              <Mark {...nobodyMark(holder, words)} />
            ) : (
              <AnnouncerList announcers={announcers} />
            ),
          ),
        ]}
      />
    </Section>
  );
}

/** `others`: the Services for which the address is reserved, if none of them has it. */
function servicesCell(holder: AddressHolder, others: readonly string[] | undefined) {
  return (
    <td class={others || holder.kept ? "long" : undefined} data-label={t("nav.services")}>
      {holder.services.map(({ namespace, name, ports }) => (
        <div>
          <ServiceLink service={`${namespace}/${name}`} /> <span class="muted">{ports.join(", ")}</span>
        </div>
      ))}
      {holder.kept === undefined ? null : (
        <div class="note">
          <Mark tone="warning" word={t(`holders.kept.${holder.kept}`)} />
          <p class="why">{t(`holders.keptHint.${holder.kept}`)}</p>
        </div>
      )}
      {others ? (
        <div class="note">
          <Mark tone="warning" word={t("holders.reservedForOther", { service: others.join(", ") })} />
          <p class="why">{t("holders.reservedForOtherHint")}</p>
        </div>
      ) : null}
    </td>
  );
}
