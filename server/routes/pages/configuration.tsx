/** @jsxImportSource hono/jsx */
import { Hono } from "hono";
import type { ActionPort } from "../../ports.ts";
import { ConfigurationRegion } from "../../views/configuration.tsx";
import { ProblemHelpPage } from "../../views/problem_help.tsx";
import type { ConsoleEnv } from "../context.ts";
import { show, showRegion } from "../show.tsx";

export function configurationPage(actions: ActionPort | undefined): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/configuration", (c) => {
    const { words, port } = c.var;
    const props = {
      issues: port.issues(),
      findings: port.findings?.() ?? [],
      objects: actions?.objects(),
      words,
    };
    return showRegion(c, <ConfigurationRegion {...props} />, {
      title: words.t("configuration.heading"),
      section: "configuration",
      apiPath: "/api/v1/configuration",
    });
  });
  app.get("/problems", (c) => {
    const { words } = c.var;
    return show(c, { title: words.t("help.title"), page: () => <ProblemHelpPage words={words} /> });
  });
  return app;
}
