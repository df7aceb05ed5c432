import { Hono } from "hono";
import { exampleService } from "../editor/fields.ts";
import type { ActionPort, ConsolePort } from "../ports.ts";
import { parsePlayground } from "./change.ts";
import { type ConsoleEnv, tokenOf } from "./context.ts";
import { showPlayground } from "./playground.tsx";
import { notUnderstood } from "./readable_form.ts";
import { RightsCache } from "./rights.ts";
import { writeRoutes } from "./writes.tsx";

/** Everything that needs the {@link ActionPort}: writes, predictions, and the rights of the user. */
export function actionRoutes(port: ConsolePort, actions: ActionPort): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  const rights = new RightsCache(actions, () => port.now());
  // Also for the pages, whose routes follow.
  app.use(async (c, next) => {
    c.set("rights", rights.of(tokenOf(c)));
    await next();
  });

  app.route("/", writeRoutes(port, actions));

  app.get("/playground", (c) => showPlayground(c, actions, { text: exampleService, nodes: "" }));
  app.post("/playground", async (c) => {
    const request = parsePlayground(await c.req.parseBody({ all: true }));
    return request ? await showPlayground(c, actions, request) : await notUnderstood(c);
  });

  return app;
}
