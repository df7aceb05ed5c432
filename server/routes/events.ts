import type { Context } from "hono";
import { streamSSE } from "hono/streaming";
import type { Hub, PokeName } from "../live/hub.ts";
import type { ConsoleLoad } from "../load/console_load.ts";
import { keepOpen } from "../serve.ts";

/** The browser reconnects after 25 s of silence (public/stream.js). */
const beatMs = 10_000;

/**
 * `GET /events` sends named pokes and no data. Each names a changed topic; regions that show it refresh through the
 * normal routes, so a lost poke does no harm and every user keeps their own filters.
 */
export function serveEvents(hub: Hub, load: ConsoleLoad, isStillAllowed: (c: Context) => boolean) {
  return (c: Context): Response => {
    if (hub.isFull) return c.text("too many open streams", 503, { "Retry-After": "30" });
    keepOpen(c);
    // Otherwise nginx holds the events back until its buffer is full.
    c.header("X-Accel-Buffering", "no");
    const lastEventId = c.req.header("Last-Event-ID");
    return streamSSE(c, async (stream) => {
      /** One entry per topic at most: a slow reader gets the latest event, never a backlog. */
      const waiting = new Map<PokeName, string>();
      let wake = () => {};
      const stop = hub.listen((poke) => {
        waiting.delete(poke.name);
        waiting.set(poke.name, poke.id);
        wake();
      }, lastEventId);
      stream.onAbort(() => {
        stop();
        wake();
      });
      // The comment makes proxies and the browser pass on the response headers at once.
      await stream.write(": open\n\n");
      const beat = setInterval(() => void stream.write(": beat\n\n"), beatMs);
      try {
        while (!stream.aborted) {
          if (waiting.size === 0) await new Promise<void>((resolve) => (wake = resolve));
          await load.refreshTurn(() => stream.aborted);
          if (stream.aborted || !isStillAllowed(c)) break;
          const pokes = [...waiting];
          waiting.clear();
          for (const [event, id] of pokes) await stream.writeSSE({ event, data: "", id });
        }
      } finally {
        clearInterval(beat);
        stop();
      }
    });
  };
}
