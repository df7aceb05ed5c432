import { contextStorage } from "hono/context-storage";
import { words } from "#server/mod.ts";

/** A view's HTML, without a request. */
export function rendered(view: unknown, language = "en", renderedAt = 0): string {
  let html = "";
  contextStorage()({ var: { words: words(language), renderedAt } }, () => {
    html = String(view);
  });
  return html;
}
