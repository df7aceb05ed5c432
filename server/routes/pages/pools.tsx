/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { pageOf } from "#core/report/mod.ts";
import { NewObject } from "../../views/actions/object_list.tsx";
import { pageSizeDefault, poolPath, poolsPath } from "../../views/paths.ts";
import { PoolButtons, PoolGone, PoolRegion } from "../../views/pool.tsx";
import { sortPools } from "../../views/pool_order.ts";
import { PoolsRegion } from "../../views/pools.tsx";
import { t } from "../../views/reader.ts";
import type { ConsoleEnv } from "../context.ts";
import { parseListQuery, parsePoolQuery } from "../query.ts";
import { setCanonicalUrl, showRegion } from "../show.tsx";

export function poolPages(): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/pools", (c) => {
    const { port } = c.var;
    const query = parsePoolQuery(c.req.query());
    setCanonicalUrl(c, poolsPath(query));
    const all = port.pools();
    const found = { pools: sortPools(all, query), isEmpty: all.length === 0, query };
    const props = { ...found };
    return showRegion(c, <PoolsRegion {...props} />, {
      title: t("nav.pools"),
      section: "pools",
      apiPath: `/api/v1${poolsPath(query)}`,
      buttons: <NewObject kind="IPAddressPool" />,
    });
  });

  app.get("/pools/:name", (c) => {
    const { port } = c.var;
    const name = c.req.param("name");
    const pool = port.pool(name);
    const crumbs = <a href="/pools">{t("nav.pools")}</a>;
    const view = { title: name, section: "pools", apiPath: `/api/v1${poolPath(name)}`, crumbs } as const;
    if (!pool) return showRegion(c, <PoolGone name={name} />, { ...view, status: 404 });
    const requested = parseListQuery(c.req.query()).page;
    const { page } = pageOf(pool.holders, { page: requested, pageSize: pageSizeDefault }, (row) => row);
    const props = { pool, page };
    const buttons = c.var.features.canAct && <PoolButtons name={name} />;
    return showRegion(c, <PoolRegion {...props} />, { ...view, buttons });
  });
  return app;
}
