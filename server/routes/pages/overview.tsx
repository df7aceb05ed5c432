/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import type { JSX } from "hono/jsx/jsx-runtime";
import { find, inHistory } from "../../find.ts";
import { ConfigurationRegion } from "../../views/configuration.tsx";
import { FoundList, SearchPage } from "../../views/finder.tsx";
import { OverviewRegion } from "../../views/overview.tsx";
import { ProblemHelpPage } from "../../views/problems.tsx";
import { t } from "../../views/reader.ts";
import { ShadowRegion } from "../../views/shadow.tsx";
import { Banners, Strip } from "../../views/strip.tsx";
import type { ConsoleEnv, PageContext } from "../context.ts";
import { parseQuery, parseWhatIf, searchSchema } from "../query.ts";
import { isFragment, show, showMissing, showRegion } from "../show.tsx";
import { dayMs, latest } from "./past.tsx";

const entriesOnOverview = 3;

export const overviewPages = new Hono<ConsoleEnv>();

overviewPages.get("/", async (c) => {
  const { port } = c.var;
  const { actions } = c.var.features;
  const asked = parseWhatIf(c.req.query());
  if (asked && !port.speaker?.(asked.node)) {
    return showMissing(c, t("message.noSpeaker", { name: asked.node }));
  }
  await port.loadOwnPods?.();
  const props = {
    whatIf: asked && { ...asked, result: await actions.whatIf(asked.node, asked.event) },
    map: port.map?.(),
    traffic: port.traffic?.(),
    overview: port.overview(),
    forecast: port.forecast(),
    availability: port.availability({ since: port.now() - dayMs }),
    history: latest(port, { pageSize: entriesOnOverview }),
  };
  return showRegion(c, <OverviewRegion {...props} />, {
    title: t("nav.overview"),
    section: "overview",
    apiPath: "/api/v1/overview",
  });
});

overviewPages.get("/strip", (c) => showPart(c, <Strip overview={c.var.port.overview()} />));
overviewPages.get("/cached", (c) => {
  const { port } = c.var;
  return showPart(c, <Banners contact={port.contact()} isSafeMode={port.isSafeMode()} />);
});

function showPart(c: PageContext, part: JSX.Element): Response | Promise<Response> {
  return isFragment(c) ? show(c, part, { title: "" }) : c.redirect("/", 303);
}

overviewPages.get("/search", async (c) => {
  const { port } = c.var;
  const { q: text } = parseQuery(searchSchema, c.req.query());
  const found = find(text, port);
  const [first, second] = found;
  // A full name or address with Enter leads straight to its page, unless several objects have it.
  if (!isFragment(c) && first?.isExact && !second?.isExact) return c.redirect(first.href, 303);
  const all = text === "" ? found : [...found, inHistory(text)];
  const props = { found: all, text };
  return show(c, <SearchPage {...props} />, {
    title: t("find.title", { text }),
    fragment: <FoundList {...props} />,
  });
});

overviewPages.get("/configuration", (c) => {
  const { port } = c.var;
  const props = {
    issues: port.issues(),
    findings: port.findings?.() ?? [],
    objects: c.var.features.actions.objects(),
  };
  return showRegion(c, <ConfigurationRegion {...props} />, {
    title: t("configuration.heading"),
    section: "configuration",
    apiPath: "/api/v1/configuration",
  });
});
overviewPages.get("/problems", (c) => showRegion(c, <ProblemHelpPage />, { title: t("help.title") }));

overviewPages.get("/shadow", (c) => {
  const report = c.var.features.shadow?.();
  if (!report) return showMissing(c, t("shadow.none"));
  return showRegion(c, <ShadowRegion report={report} />, {
    title: t("nav.shadow"),
    section: "shadow",
    apiPath: "/api/v1/shadow",
  });
});
