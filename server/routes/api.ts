import { Hono } from "hono";
import { checkBearer, refuseJson } from "../access/bearer_guard.ts";
import { isTenantPath } from "../access/tenant_paths.ts";
import type { TokenCheck } from "../access/token_check.ts";
import { openApiDocument } from "../api/openapi.ts";
import { operations } from "../api/operations.ts";
import { shaped } from "../api/shape.ts";
import type { ConsolePort, Identity } from "../ports.ts";
import type { ConsoleEnv } from "./context.ts";
import { sendList } from "./downloads.ts";
import { InvalidQuery } from "./query.ts";

/** The data of the pages as JSON, for a session or a bearer token. */
export function apiRoutes(
  portOf: (identity: Identity) => ConsolePort,
  tokens: TokenCheck,
  subPath: string,
): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.use(async (c, next) => {
    c.header("Cache-Control", "no-store");
    const result = c.var.session
      ? ({ ok: true, identity: c.var.session.identity } as const)
      : await checkBearer(c, tokens, c.var.port.now());
    if (!result?.ok) return refuseJson(c, result);
    const { namespaces } = result.identity;
    if (namespaces && !isTenantPath(c.req.path)) {
      const error = `this shows the whole cluster; the account may list Services in: ${namespaces.join(", ")}`;
      return c.json({ error }, 403);
    }
    c.set("port", portOf(result.identity));
    return await next();
  });
  app.get("/:file{[a-z0-9]+\\.(csv|json)}", async (c, next) => {
    return sendList(c, c.req.param("file"), c.var.port) ?? (await next());
  });
  app.get("/openapi.json", (c) => c.json(openApiDocument(c.var.features.version, subPath)));
  for (const one of operations) {
    app.get(one.path.replaceAll(/\{(\w+)\}/g, ":$1"), async (c) => {
      const params: Record<string, string> = c.req.param();
      const found = await one.read({ ...c.var.features, port: c.var.port, params, query: c.req.query() });
      if (found === undefined) return c.json({ error: one.missing?.(params) ?? "there is none" }, 404);
      return c.json(shaped(one.answer, found) as object);
    });
  }
  app.all("*", (c) => c.json({ error: `${c.req.path} is not served here` }, 404));
  app.onError((error, c) => {
    if (error instanceof InvalidQuery) return c.json({ error: error.message }, 422);
    throw error;
  });
  return app;
}
