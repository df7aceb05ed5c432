/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { compareNames } from "#core/cluster/mod.ts";
import { HistoryRegion } from "../../views/history.tsx";
import { historyPath } from "../../views/paths.ts";
import { t } from "../../views/reader.ts";
import type { ConsoleEnv } from "../context.ts";
import { clampPage, parseHistoryQuery } from "../query.ts";
import { setCanonicalUrl, showRegion } from "../show.tsx";

export function historyPage(): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/history", (c) => {
    const { port } = c.var;
    const requested = parseHistoryQuery(c.req.query(), port.now());
    const ask = port.history?.bind(port);
    if (!ask) return c.notFound();
    // Who asks for allocations alone wants to see each.
    const isGrouped = requested.group === "all";
    const history = clampPage(requested.page, (page) => ask({ ...requested, isGrouped, page }));
    const query = { ...requested, page: history.page };
    const url = historyPath(query);
    setCanonicalUrl(c, url);
    const nodes = port.speakers().map(({ node }) => node);
    const props = { history, query, nodes: nodes.sort(compareNames) };
    return showRegion(c, <HistoryRegion {...props} />, {
      title: t("nav.history"),
      section: "history",
      apiPath: `/api/v1${url}`,
    });
  });
  return app;
}
