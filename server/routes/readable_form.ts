import type { Context, MiddlewareHandler } from "hono";
import { bodyLimit } from "hono/body-limit";
import { requestBytesMax } from "../serve.ts";
import type { ConsoleEnv } from "./context.ts";
import { showMessage } from "./show.tsx";

/** The editor sends a pool twice, as text and as fields: 10,000 IPv6 ranges are 2.3 MiB when they are encoded. */
const formBytesMax = 4 * 2 ** 20;

/**
 * A body that is too large, or does not fit its Content-Type, is the client's error. Only a user who is logged in may
 * send a large one. Hono keeps the parsed form for the route.
 */
export function requireReadableForm(): MiddlewareHandler<ConsoleEnv> {
  return async (c, next) => {
    const { t } = c.var.words;
    const maxSize = c.var.session ? formBytesMax : requestBytesMax;
    const tooLarge = t(c.var.session ? "refused.size" : "refused.sizeWithoutLogin", {
      limit: maxSize / 1024,
    });
    return await bodyLimit({ maxSize, onError: () => refuse(c, 413, tooLarge) })(c, async () => {
      if (await c.req.parseBody().catch(() => undefined)) await next();
      else c.res = await notUnderstood(c);
    });
  };
}

export function notUnderstood(c: Context<ConsoleEnv>): Promise<Response> {
  return refuse(c, 422, c.var.words.t("refused.form"));
}

async function refuse(c: Context<ConsoleEnv>, status: 413 | 422, sentence: string): Promise<Response> {
  return await showMessage(c, { status, title: c.var.words.t("refused.title"), sentences: [sentence] });
}
