import { Hono } from "hono";
import { exampleService } from "../editor/fields.ts";
import type { ActionPort, ConsolePort } from "../ports.ts";
import { parseTrial } from "./change.ts";
import type { ConsoleEnv } from "./context.ts";
import { notUnderstood } from "./readable_form.ts";
import { RightsCache } from "./rights.ts";
import { showTrial } from "./trial.tsx";
import { tokenOf, writeRoutes } from "./writes.tsx";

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

  app.get("/playground", (c) => showTrial(c, actions, { text: exampleService, nodes: "" }));
  app.post("/playground", async (c) => {
    const trial = parseTrial(await c.req.parseBody({ all: true }));
    return trial ? await showTrial(c, actions, trial) : await notUnderstood(c);
  });

  return app;
}
