import type { MiddlewareHandler } from "hono";
import type { ConsoleEnv, ConsoleParts } from "./context.ts";
import { showMessage } from "./show.tsx";

/** A body that does not fit its Content-Type is the client's error. Hono keeps the parsed form for the route. */
export function requireReadableForm(parts: ConsoleParts): MiddlewareHandler<ConsoleEnv> {
  return async (c, next) => {
    const form = await c.req.parseBody().catch(() => undefined);
    if (form) return await next();
    const { t } = c.var.words;
    return await showMessage(c, parts, {
      status: 422,
      title: t("refused.title"),
      sentences: [t("refused.form")],
    });
  };
}
