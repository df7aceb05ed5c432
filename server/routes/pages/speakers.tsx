/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { pageOf } from "#core/report/mod.ts";
import { listPath, pageSizeDefault, speakerPath } from "../../views/paths.ts";
import { t } from "../../views/reader.ts";
import { SpeakerGone, SpeakerRegion } from "../../views/speaker.tsx";
import { SpeakersRegion, silentFirst } from "../../views/speakers.tsx";
import type { ConsoleEnv } from "../context.ts";
import { parseListQuery } from "../query.ts";
import { setCanonicalUrl, showRegion } from "../show.tsx";
import { historyOf } from "./history_of.ts";

export function speakerPages(): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/speakers", (c) => {
    const { port } = c.var;
    const { search, page } = parseListQuery(c.req.query());
    const wanted = search.toLowerCase();
    const matching = port
      .speakers()
      .filter(({ node, pod, address, zone = "" }) =>
        `${node} ${pod} ${address} ${zone}`.toLowerCase().includes(wanted),
      );
    const speakers = pageOf(silentFirst(matching), { page, pageSize: pageSizeDefault }, (row) => row);
    const query = { search, page: speakers.page };
    setCanonicalUrl(c, listPath("/speakers", query));
    const props = { speakers, membership: port.membership?.(), query };
    return showRegion(c, <SpeakersRegion {...props} />, {
      title: t("nav.speakers"),
      section: "speakers",
      apiPath: "/api/v1/speakers",
    });
  });

  app.get("/speakers/:node", (c) => {
    const { port } = c.var;
    const node = c.req.param("node");
    const speaker = port.speaker?.(node);
    const crumbs = <a href="/speakers">{t("nav.speakers")}</a>;
    const view = {
      title: node,
      section: "speakers",
      apiPath: `/api/v1${speakerPath(node)}`,
      crumbs,
    } as const;
    if (!speaker) return showRegion(c, <SpeakerGone node={node} />, { ...view, status: 404 });
    const { canAct, hasDiagnostics } = c.var.features;
    const history = historyOf(port, { is: "node", name: node });
    const props = { speaker, canAct, hasDiagnostics, history, forecast: port.forecast() };
    return showRegion(c, <SpeakerRegion {...props} />, view);
  });
  return app;
}
