/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import type { ActionPort } from "../../ports.ts";
import { OverviewRegion } from "../../views/overview.tsx";
import { t } from "../../views/reader.ts";
import { CachedBanner, Strip } from "../../views/strip.tsx";
import type { ConsoleEnv } from "../context.ts";
import { parseWhatIf } from "../query.ts";
import { isFragment, render, showMessage, showRegion } from "../show.tsx";
import { announcementsOf } from "./history_of.ts";
import { pastOf } from "./incidents.tsx";

const movesOnOverview = 4;

export function overviewPages(actions: ActionPort | undefined): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/", async (c) => {
    const { port } = c.var;
    const asked = parseWhatIf(c.req.query());
    if (asked && !port.speaker?.(asked.node)) {
      const sentences = [t("message.noSpeaker", { name: asked.node })];
      return showMessage(c, { status: 404, title: t("message.notFoundTitle"), sentences });
    }
    await port.loadOwnPods?.();
    const props = {
      whatIf: asked && actions && { ...asked, result: await actions.whatIf(asked.node, asked.event) },
      canPredict: actions !== undefined,
      map: port.map?.(),
      overview: port.overview(),
      forecast: port.forecast(),
      past: pastOf(port, [1]),
      moves: announcementsOf(port, movesOnOverview),
    };
    return showRegion(c, <OverviewRegion {...props} />, {
      title: t("nav.overview"),
      section: "overview",
      apiPath: "/api/v1/overview",
    });
  });

  app.get("/strip", async (c) => {
    if (!isFragment(c)) return c.redirect("/", 303);
    c.header("Cache-Control", "no-store");
    return c.html(await render(c, () => <Strip overview={c.var.port.overview()} />));
  });

  app.get("/cached", async (c) => {
    if (!isFragment(c)) return c.redirect("/", 303);
    c.header("Cache-Control", "no-store");
    const { port } = c.var;
    return c.html(await render(c, () => <CachedBanner contact={port.contact()} />));
  });
  return app;
}
