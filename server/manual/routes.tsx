/** @jsxImportSource hono/jsx */
/** The manual under `/manual`, with the paths that it has in `docs`. A cluster may have no internet to read it elsewhere. */

import { Hono } from "hono";
import { raw } from "hono/html";
import { getMimeType } from "hono/utils/mime";
import type { ConsoleEnv } from "../routes/context.ts";
import { show } from "../routes/show.tsx";
import { readManualFile } from "./files.ts";
import { manualPage } from "./page.ts";

export const manualRoutes: Hono<ConsoleEnv> = new Hono<ConsoleEnv>();

manualRoutes.on("GET", ["/manual", "/manual/"], (c) =>
  c.redirect(c.var.words.language === "ko" ? "/manual/ko/README.md" : "/manual/README.md", 303),
);

manualRoutes.get("/manual/:file{.+}", (c) => {
  const file = c.req.param("file");
  const page = manualPage(file);
  if (page) {
    const article = (
      <article class="manual" lang={file.startsWith("ko/") ? "ko" : "en"}>
        {raw(page.html)}
      </article>
    );
    return show(c, article, { title: page.title });
  }
  const bytes = readManualFile(file);
  if (!bytes) return c.notFound();
  // A browser would download an example that is declared as YAML.
  const type = file.endsWith(".yaml") ? "text/plain; charset=utf-8" : getMimeType(file);
  c.header("Content-Type", type);
  return c.body(bytes);
});
