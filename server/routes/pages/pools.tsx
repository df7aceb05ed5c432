/** @jsxImportSource hono/jsx */
import { Hono } from "hono";
import { pageSizeDefault, poolPath, poolsPath } from "../../views/paths.ts";
import { PoolGone, PoolGonePage, PoolPage, PoolRegion } from "../../views/pool.tsx";
import { sortPools } from "../../views/pool_order.ts";
import { PoolsPage, PoolsRegion } from "../../views/pools.tsx";
import type { ConsoleEnv } from "../context.ts";
import { pageOf, parseListQuery, parsePoolQuery } from "../query.ts";
import { setCanonicalUrl, show } from "../show.tsx";

export function poolPages(): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/pools", (c) => {
    const { words, port } = c.var;
    const query = parsePoolQuery(c.req.query());
    setCanonicalUrl(c, poolsPath(query));
    const all = port.pools();
    const found = { pools: sortPools(all, query), isEmpty: all.length === 0, query };
    const props = { ...found, now: port.now(), words, canAct: c.var.features.canAct };
    return show(c, {
      title: words.t("nav.pools"),
      section: "pools",
      apiPath: `/api/v1${poolsPath(query)}`,
      page: () => <PoolsPage {...props} />,
      fragment: () => <PoolsRegion {...props} />,
    });
  });

  app.get("/pools/:name", (c) => {
    const { words, port } = c.var;
    const name = c.req.param("name");
    const pool = port.pool(name);
    const view = { title: name, section: "pools", apiPath: `/api/v1${poolPath(name)}` } as const;
    if (!pool) {
      const gone = { name, words };
      return show(c, {
        ...view,
        status: 404,
        page: () => <PoolGonePage {...gone} />,
        fragment: () => <PoolGone {...gone} />,
      });
    }
    const requested = parseListQuery(c.req.query()).page;
    const { page } = pageOf(pool.holders, requested, pageSizeDefault);
    const props = { pool, page, now: port.now(), words, canAct: c.var.features.canAct };
    return show(c, {
      ...view,
      page: () => <PoolPage {...props} />,
      fragment: () => <PoolRegion {...props} />,
    });
  });
  return app;
}
