/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { serviceKey } from "#core/ipam/mod.ts";
import type { PoolPolicies } from "#core/report/mod.ts";
import { EndReservation } from "./actions/address_form.tsx";
import { Fact, Lines, Section } from "./parts/blocks.tsx";
import { ServiceLink } from "./parts/inline.tsx";
import { now, t, words } from "./reader.ts";

/** List entries beyond this number are only counted. */
const shownMax = 8;

/** The settings from the pool's annotations, each with its annotation. */
export function Policies({ pool, policies }: { pool: string; policies: PoolPolicies }) {
  const {
    quota,
    reuseAfterMs,
    onRemoval,
    reservations = [],
    externalIps,
    returnVia,
    prefix,
    dhcp,
  } = policies;
  const byPool = reservations.filter((one) => one.by === "pool");
  const byService = reservations.filter((one) => one.by === "service");
  const endable = (one: (typeof reservations)[number]): Child => [
    reservationLine(one),
    " ",
    <EndReservation {...one} pool={pool} />,
  ];
  const ranges = (policies.excluded ?? []).map((range) => <span class="address">{range}</span>);
  const list = (term: string, annotation: string, items: Child[]) =>
    policy(term, annotation, items.length > 0 && <Listed items={items} />);
  return (
    <Section name="policies" title={t("policies.title")} isFolded>
      <dl class="facts policies">
        {prefix &&
          policy(t("policies.prefix", { interface: prefix.interface }), "prefix-from", prefixLines(prefix))}
        {dhcp && policy(t("policies.dhcp", { interface: dhcp.interface }), "dhcp", leaseLines(dhcp))}
        {list(t("policies.reservations"), "reservations", byPool.map(endable))}
        {list(t("policies.byService"), "reserved-by-services", byService.map(endable))}
        {list(t("policies.excluded"), "exclude-addresses", ranges)}
        {quota && list(t("policies.quota"), "quota-per-namespace", quotaLines(quota))}
        {reuseAfterMs !== undefined &&
          policy(
            t("policies.reuseAfter"),
            "reuse-after",
            t("policies.reuseAfterText", { duration: words.duration(reuseAfterMs) }),
          )}
        {policy(t("policies.onRemoval"), "on-removal", onRemoval && t(`policies.${onRemoval}`))}
        {externalIps &&
          policy(
            t("policies.externalIps"),
            "external-ips",
            <Listed items={externalIps.map(reservationLine)} />,
          )}
        {returnVia &&
          policy(t("policies.returnVia"), "return-via", [
            <div class="address">{returnVia.gateways.join(", ")}</div>,
            <div class="muted">
              <Listed items={returnVia.inUse.map(words.reason)} empty={t("policies.returnUnused")} />
            </div>,
          ])}
        {policy(t("egress.title"), "allow-egress", policies.allowsEgress && t("policies.allowsEgress"))}
        {policy(
          "spec.loadBalancerIP",
          "ignore-load-balancer-ip",
          policies.ignoresLoadBalancerIp && t("policies.ignored"),
        )}
      </dl>
    </Section>
  );
}

function prefixLines({ current, former }: NonNullable<PoolPolicies["prefix"]>): Child {
  const texts = former.map(({ prefix, until }) =>
    t("policies.formerPrefix", { prefix, duration: words.duration(until - now()) }),
  );
  return [
    current === undefined ? t("policies.noPrefix") : <div class="address">{current}</div>,
    <Lines items={texts} kind="muted" />,
  ];
}

function leaseLines({ clients }: NonNullable<PoolPolicies["dhcp"]>): Child {
  const lines = clients.map(({ namespace, name, mac, lease }) => (
    <>
      {reservationLine({ namespace, name, addresses: lease ? [lease.address] : [] })}
      <div class="muted">
        {lease
          ? t("policies.lease", {
              mac,
              server: lease.server,
              duration: words.duration(lease.expiresAt - now()),
            })
          : t("policies.noLease", { mac })}
      </div>
    </>
  ));
  return <Listed items={lines} />;
}

function reservationLine(one: { namespace: string; name: string; addresses: string[] }) {
  return (
    <>
      <ServiceLink service={serviceKey(one)} /> <span class="address">{one.addresses.join(", ")}</span>
    </>
  );
}

function quotaLines({ namespaces, others }: NonNullable<PoolPolicies["quota"]>): string[] {
  const lines = namespaces.map(({ namespace, limit }) => t("policies.quotaOf", { namespace, count: limit }));
  if (others === undefined) return [...lines, t("policies.quotaNoOthers")];
  const forOthers = lines.length === 0 ? "policies.quotaEach" : "policies.quotaOthers";
  return [...lines, t(forOthers, { count: others })];
}

/** Nothing without a value. The annotation is without its prefix. */
function policy(term: string, annotation: string, value: Child): Child {
  if (!value) return null;
  return (
    <Fact name={term}>
      {value}
      <small class="origin">{`metallb.io/${annotation}`}</small>
    </Fact>
  );
}

function Listed({ items, empty = t("policies.noneYet") }: { items: Child[]; empty?: string }) {
  if (items.length === 0) return <div>{empty}</div>;
  return (
    <>
      <Lines items={items.slice(0, shownMax)} />
      {items.length > shownMax ? (
        <div class="muted">{t("policies.more", { count: items.length - shownMax })}</div>
      ) : null}
    </>
  );
}
