/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import type { ShadowReport } from "#core/report/mod.ts";
import { t } from "../../views/reader.ts";
import { ShadowRegion } from "../../views/shadow.tsx";
import type { ConsoleEnv } from "../context.ts";
import { showMessage, showRegion } from "../show.tsx";

export function shadowPage(shadow: (() => ShadowReport) | undefined): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/shadow", (c) => {
    const report = shadow?.();
    if (!report) {
      const title = t("message.notFoundTitle");
      return showMessage(c, { status: 404, title, sentences: [t("shadow.none")] });
    }
    const props = { report };
    return showRegion(c, <ShadowRegion {...props} />, {
      title: t("shadow.heading"),
      apiPath: "/api/v1/shadow",
    });
  });
  return app;
}
