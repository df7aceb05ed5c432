/** Refuses what is too much or too large, without taking the user's input away. */
import type { MiddlewareHandler } from "hono";
import type { ConsoleLoad } from "../load/console_load.ts";
import type { ConsoleEnv, PageContext } from "./context.ts";
import { showMessage } from "./show.tsx";

export function takeTurns(load: ConsoleLoad): MiddlewareHandler<ConsoleEnv> {
  return async (c, next) => (load.isFull ? refuseAsBusy(c) : await load.serve(next));
}

/** The answer is no page, because that would take the CPU time that is lacking. */
export function refuseAsBusy(c: PageContext): Response {
  const error = c.var.words.t("refused.busy");
  c.header("Retry-After", "5");
  keepPage(c, error);
  return c.req.path.startsWith("/api/") ? c.json({ error }, 503) : c.text(error, 503);
}

export function refuseAsTooLarge(c: PageContext, sentence: string): Promise<Response> {
  keepPage(c, sentence);
  return showMessage(c, 413, c.var.words.t("refused.title"), sentence);
}

/** `public/live.js` then leaves the form as it is, and shows the sentence above it. */
export function keepPage(c: PageContext, sentence: string): void {
  c.header("X-Notice", encodeURIComponent(sentence));
}
