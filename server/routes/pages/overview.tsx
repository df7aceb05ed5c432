/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import type { ActionPort } from "../../ports.ts";
import { CachedBanner } from "../../views/cached_banner.tsx";
import { OverviewRegion } from "../../views/overview.tsx";
import { Strip } from "../../views/strip.tsx";
import type { ConsoleEnv } from "../context.ts";
import { parseWhatIf } from "../query.ts";
import { isFragment, showMessage, showRegion } from "../show.tsx";
import { announcementsOf } from "./history_of.ts";
import { pastOf } from "./incidents.tsx";

const movesOnOverview = 4;

export function overviewPages(actions: ActionPort | undefined): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/", async (c) => {
    const { words, port } = c.var;
    const asked = parseWhatIf(c.req.query());
    if (asked && !port.speaker?.(asked.node)) {
      const sentences = [words.t("message.noSpeaker", { name: asked.node })];
      return showMessage(c, { status: 404, title: words.t("message.notFoundTitle"), sentences });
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
      now: port.now(),
      words,
    };
    return showRegion(c, <OverviewRegion {...props} />, {
      title: words.t("nav.overview"),
      section: "overview",
      apiPath: "/api/v1/overview",
    });
  });

  app.get("/strip", (c) => {
    if (!isFragment(c)) return c.redirect("/", 303);
    c.header("Cache-Control", "no-store");
    return c.html(<Strip overview={c.var.port.overview()} words={c.var.words} />);
  });

  app.get("/cached", (c) => {
    if (!isFragment(c)) return c.redirect("/", 303);
    c.header("Cache-Control", "no-store");
    const { port, words } = c.var;
    return c.html(<CachedBanner contact={port.contact()} now={port.now()} words={words} />);
  });
  return app;
}
