/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import type { ActionPort } from "../../ports.ts";
import { ConfigurationRegion } from "../../views/configuration.tsx";
import { ProblemHelpPage } from "../../views/problems.tsx";
import { t } from "../../views/reader.ts";
import type { ConsoleEnv } from "../context.ts";
import { show, showRegion } from "../show.tsx";

export function configurationPage(actions: ActionPort | undefined): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/configuration", (c) => {
    const { port } = c.var;
    const props = { issues: port.issues(), findings: port.findings?.() ?? [], objects: actions?.objects() };
    return showRegion(c, <ConfigurationRegion {...props} />, {
      title: t("configuration.heading"),
      section: "configuration",
      apiPath: "/api/v1/configuration",
    });
  });
  app.get("/problems", (c) => {
    return show(c, { title: t("help.title"), page: () => <ProblemHelpPage /> });
  });
  return app;
}
