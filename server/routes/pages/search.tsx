/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { find, inHistory } from "../../find.ts";
import { FoundList, SearchPage } from "../../views/finder.tsx";
import { t } from "../../views/reader.ts";
import type { ConsoleEnv } from "../context.ts";
import { parseSearch } from "../query.ts";
import { isFragment, show } from "../show.tsx";

export function searchPages(): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/search", (c) => {
    const { port } = c.var;
    const { q: text } = parseSearch(c.req.query());
    const found = find(text, port);
    const [first] = found;
    // A full name or address with Enter leads straight to its page.
    if (!isFragment(c) && first?.isExact) return c.redirect(first.href, 303);
    const all = text === "" ? found : [...found, inHistory(text)];
    const props = { found: all, text };
    return show(c, {
      title: t("find.title", { text }),
      page: () => <SearchPage {...props} />,
      fragment: () => <FoundList {...props} />,
    });
  });
  return app;
}
