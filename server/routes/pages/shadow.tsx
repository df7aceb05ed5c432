/** @jsxImportSource hono/jsx */
import { Hono } from "hono";
import type { ShadowReport } from "#core/report/mod.ts";
import { ShadowPage, ShadowRegion } from "../../views/shadow.tsx";
import type { ConsoleEnv } from "../context.ts";
import { show, showMessage } from "../show.tsx";

export function shadowPage(shadow: (() => ShadowReport) | undefined): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/shadow", (c) => {
    const { words, port } = c.var;
    const report = shadow?.();
    if (!report) {
      const title = words.t("message.notFoundTitle");
      return showMessage(c, { status: 404, title, sentences: [words.t("shadow.none")] });
    }
    const props = { report, now: port.now(), words };
    return show(c, {
      title: words.t("shadow.heading"),
      apiPath: "/api/v1/shadow",
      page: () => <ShadowPage {...props} />,
      fragment: () => <ShadowRegion {...props} />,
    });
  });
  return app;
}
