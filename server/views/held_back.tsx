/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { PoolDetail } from "#core/report/mod.ts";
import { CellGlyph } from "./chart/cell_shape.tsx";
import { Clock, ServiceLink } from "./parts/inline.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { now, t, words } from "./reader.ts";

interface Line {
  address: string;
  state: "reserved" | "cooling";
  why: Child;
}

const shownMax = 100;

/**
 * Addresses that are not in use but not free for every Service either: the map's shapes in words. In a large pool,
 * cooling addresses are only counted because its map has no single addresses.
 */
export function HeldBack(props: { pool: PoolDetail }) {
  const lines = [...reservedLines(props), ...coolingLines(props)];
  return (
    <ListTable<Line>
      section="held-back"
      isFolded
      caption={t("heldBack.title")}
      rows={lines}
      shownMax={shownMax}
      rowAttributes={({ address }) => ({ id: `back:${address}` })}
      columns={[
        column.addressHeader(t("column.address"), 17, ({ address }) => address),
        column.text(t("column.state"), 12, ({ state }) => (
          <span class="mark">
            <CellGlyph state={state} />
            {t(`map.${state}`)}
          </span>
        )),
        column.long(t("column.why"), "rest", ({ why }) => why),
      ]}
    />
  );
}

/** The Services for which each address is reserved, as `namespace/name`. */
export function ownersOf({ policies }: PoolDetail): Map<string, string[]> {
  const owners = new Map<string, string[]>();
  for (const { namespace, name, addresses } of policies?.reservations ?? []) {
    for (const address of addresses) owners.getOrInsert(address, []).push(`${namespace}/${name}`);
  }
  return owners;
}

function reservedLines({ pool }: { pool: PoolDetail }): Line[] {
  const held = new Set(pool.holders.map((holder) => holder.address));
  const unused = [...ownersOf(pool)].filter(([address]) => !held.has(address));
  return unused.map(([address, services]) => ({
    address,
    state: "reserved",
    why: (
      <>
        {t("heldBack.reserved")}{" "}
        {services.map((service, index) => [index > 0 && ", ", <ServiceLink service={service} />])}
      </>
    ),
  }));
}

function coolingLines({ pool }: { pool: PoolDetail }): Line[] {
  return pool.cells.flatMap(({ first, state, coolsUntil }) => {
    if (state !== "cooling" || coolsUntil === undefined) return [];
    const why = (
      <>
        {t("heldBack.cooling", { duration: words.duration(coolsUntil - now()) })} <Clock at={coolsUntil} />
      </>
    );
    return [{ address: first, state, why }];
  });
}
