import type { Context } from "hono";
import { innerPath } from "../views/paths.ts";

/** Without script, the answer to a form has one of these paths, which cannot be opened again. */
const answerPaths: ReadonlySet<string> = new Set([
  "/preview",
  "/apply",
  "/draft",
  "/reserve",
  "/setup/draft",
]);

/** The page from which a form was sent, without the report of an earlier write. Only the path of the Referer header is used. */
export function previousPage(c: Context): string | undefined {
  const referer = URL.parse(c.req.header("Referer") ?? "");
  if (!referer || answerPaths.has(referer.pathname)) return undefined;
  if (referer.searchParams.has("done")) referer.searchParams.delete("done");
  return innerPath(referer.pathname + referer.search);
}
