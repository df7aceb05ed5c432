/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { Layer2Region } from "../../views/layer2.tsx";
import { listPath, pageSizeDefault } from "../../views/paths.ts";
import { t } from "../../views/reader.ts";
import type { ConsoleEnv } from "../context.ts";
import { clampPage, parseListQuery } from "../query.ts";
import { setCanonicalUrl, showRegion } from "../show.tsx";
import { movesOf } from "./history_of.ts";

const movesOnLayer2 = 50;

export function layer2Page(): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/layer2", (c) => {
    const { port } = c.var;
    const { search, page: requested } = parseListQuery(c.req.query());
    const rows = clampPage(requested, (page) => port.layer2({ search, page, pageSize: pageSizeDefault }));
    const query = { search, page: rows.page };
    setCanonicalUrl(c, listPath("/layer2", query));
    const alarms = port
      .overview()
      .problems.filter(({ kind }) => ["address-conflict", "no-announcer", "ring-blocked"].includes(kind));
    const props = { rows, moves: movesOf(port, movesOnLayer2), alarms, query };
    return showRegion(c, <Layer2Region {...props} />, {
      title: t("nav.layer2"),
      section: "layer2",
      apiPath: `/api/v1${listPath("/layer2", query)}`,
    });
  });
  return app;
}
