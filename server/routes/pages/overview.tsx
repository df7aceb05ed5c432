/** @jsxImportSource hono/jsx */
import { Hono } from "hono";
import { CachedBanner } from "../../views/cached_banner.tsx";
import { OverviewPage, OverviewRegion } from "../../views/overview.tsx";
import { Strip } from "../../views/strip.tsx";
import type { ConsoleEnv } from "../context.ts";
import { isFragment, show } from "../show.tsx";
import { announcementsOf } from "./history_of.ts";

const movesOnOverview = 10;

export function overviewPages(): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/", (c) => {
    const { words, port } = c.var;
    const props = {
      overview: port.overview(),
      moves: announcementsOf(port, movesOnOverview),
      now: port.now(),
      words,
    };
    return show(c, {
      title: words.t("nav.overview"),
      section: "overview",
      apiPath: "/api/v1/overview",
      page: () => <OverviewPage {...props} />,
      fragment: () => <OverviewRegion {...props} />,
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
