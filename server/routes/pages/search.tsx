/** @jsxImportSource hono/jsx */
import { Hono } from "hono";
import { find, inHistory } from "../../find.ts";
import { FoundList, SearchPage } from "../../views/finder.tsx";
import { HistoryPage, HistoryRegion } from "../../views/history.tsx";
import { byName } from "../../views/parts/order.ts";
import { historyPath } from "../../views/paths.ts";
import type { ConsoleEnv } from "../context.ts";
import { clampPage, parseHistoryQuery, parseSearch } from "../query.ts";
import { isFragment, setCanonicalUrl, show } from "../show.tsx";

export function searchPages(): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/search", (c) => {
    const { words, port } = c.var;
    const { q: text } = parseSearch(c.req.query());
    const found = find(text, port);
    const [first] = found;
    // A full name or address with Enter leads straight to its page.
    if (!isFragment(c) && first?.isExact) return c.redirect(first.href, 303);
    const all = text === "" ? found : [...found, inHistory(text)];
    const props = { found: all, text, words };
    return show(c, {
      title: words.t("find.title", { text }),
      page: () => <SearchPage {...props} />,
      fragment: () => <FoundList {...props} />,
    });
  });

  app.get("/history", (c) => {
    const { words, port } = c.var;
    const requested = parseHistoryQuery(c.req.query(), port.now());
    const ask = port.history?.bind(port);
    if (!ask) return c.notFound();
    const history = clampPage(requested.page, (page) => ask({ ...requested, page }));
    const query = { ...requested, page: history.page };
    const url = historyPath(query);
    setCanonicalUrl(c, url);
    const nodes = port.speakers().map(({ node }) => node);
    const props = { history, query, nodes: nodes.sort(byName), now: port.now(), words };
    return show(c, {
      title: words.t("nav.history"),
      section: "history",
      apiPath: `/api/v1${url}`,
      page: () => <HistoryPage {...props} />,
      fragment: () => <HistoryRegion {...props} />,
    });
  });
  return app;
}
