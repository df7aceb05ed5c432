/** What all forms have in common: the limits of their body, and the redirect that follows them. */

import type { MiddlewareHandler } from "hono";
import { bodyLimit } from "hono/body-limit";
import { formLimits, LimitError } from "#core/input/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { largeBodiesInTurn } from "../load/large_bodies.ts";
import { requestBytesMax } from "../serve.ts";
import type { ConsoleEnv, PageContext } from "./context.ts";
import { refuseAsBusy, refuseAsTooLarge } from "./overload.ts";
import { showMessage } from "./show.tsx";

/** The editor sends a pool twice, as text and as fields: 10,000 IPv6 ranges are 2.3 MiB when they are encoded. */
const editorBytesMax = 4 * 2 ** 20;
/** Only these forms have an object's text. */
const editorPaths: ReadonlySet<string> = new Set(["/draft", "/preview", "/apply", "/playground"]);

/** Only a user who is logged in may send a large form. Hono keeps the parsed form for the route. */
export function readForms(): MiddlewareHandler<ConsoleEnv> {
  const inTurn = largeBodiesInTurn<ConsoleEnv>(refuseAsBusy);
  return async (c, next) => {
    const isEditor = c.var.session !== undefined && editorPaths.has(c.req.path);
    const maxSize = isEditor ? editorBytesMax : requestBytesMax;
    const message = c.var.session ? "refused.size" : "refused.sizeWithoutLogin";
    const onError = () => refuseAsTooLarge(c, c.var.words.t(message, { limit: maxSize / 1024 }));
    const read = async (): Promise<void> => {
      const refusal = await bodyLimit({ maxSize, onError })(c, async () => {
        if (await isReadable(c)) await next();
        else c.res = await notUnderstood(c);
      });
      if (refusal) c.res = refusal;
    };
    return isEditor ? await inTurn(c, read) : await read();
  };
}

/** A body that does not fit its Content-Type is the client's error. */
async function isReadable(c: PageContext): Promise<boolean> {
  const body = await c.req.arrayBuffer().catch(() => undefined);
  if (!body) return false;
  checkFieldCount(Buffer.from(body));
  return (await c.req.parseBody().catch(() => undefined)) !== undefined;
}

/** A field of two bytes takes hundreds when it is parsed. */
function checkFieldCount(body: Buffer): void {
  const limit = formLimits.objectEntries;
  for (let count = 0, at = body.indexOf("&"); at >= 0; at = body.indexOf("&", at + 1))
    if (++count > limit) throw new LimitError(reason("input.object-entries", { limit }));
}

export function notUnderstood(c: PageContext): Promise<Response> {
  return showMessage(c, 422, c.var.words.t("refused.title"), c.var.words.t("refused.form"));
}

/** htmx would follow a redirect and put the next page into this one. With this header, the browser loads it as a new document. */
export const redirectToDocument: MiddlewareHandler<ConsoleEnv> = async (c, next) => {
  await next();
  const location = c.res.headers.get("Location");
  if (location === null || c.req.header("HX-Request") === undefined) return;
  c.res = new Response(null, { status: 204 });
  c.res.headers.delete("Location");
  c.header("HX-Redirect", location);
};
