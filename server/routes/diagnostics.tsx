/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import * as v from "valibot";
import { RateLimit } from "#core/rate/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { ConsolePort, DiagnosticsPort, ProbeOutcome, ProbeQuestion, WebhookAnswer } from "../ports.ts";
import { keepOpen } from "../serve.ts";
import { DiagnosticsPage } from "../views/diagnostics.tsx";
import { t } from "../views/reader.ts";
import { type ConsoleEnv, type PageContext, tokenOf, userOf } from "./context.ts";
import { keepPage } from "./overload.ts";
import { showMessage, showRegion } from "./show.tsx";

const text = v.pipe(v.string(), v.trim(), v.maxLength(253));
const port = v.pipe(v.string(), v.regex(/^\d{1,5}$/), v.toNumber(), v.minValue(1), v.maxValue(65_535));
const question = v.object({ node: text, address: text, port: v.optional(port) });

const usersMax = 1_000;

/** Network questions and the support bundle, with the token of the logged-in user. */
export function diagnosticsRoutes(port: ConsolePort, diagnostics: DiagnosticsPort): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  const probes = new RateLimit<WallMs>({ capacity: 10, refillMs: 3_000, keysMax: usersMax });
  const bundles = new RateLimit<WallMs>({ capacity: 2, refillMs: 60_000, keysMax: usersMax });
  /** One bundle at a time, because it is in memory until it is sent. */
  let isBundling = false;

  app.get("/diagnostics", (c) => {
    const { node, address } = c.req.query();
    return showPage(c, { node, address });
  });

  app.post("/diagnostics/probe", async (c) => {
    const { port: tcpPort, ...form } = await c.req.parseBody();
    const read = v.safeParse(question, { ...form, port: tcpPort || undefined });
    if (!read.success) return await refuse(c, 422, t("refused.form"));
    const waitMs = probes.take(userOf(c), port.now());
    if (waitMs > 0) return await limited(c, waitMs);
    return await showPage(c, read.output, { outcome: await diagnostics.probe(tokenOf(c), read.output) });
  });

  app.post("/diagnostics/notification", async (c) => {
    const waitMs = probes.take(userOf(c), port.now());
    if (waitMs > 0) return await limited(c, waitMs);
    keepOpen(c);
    const notified = await diagnostics.testNotification?.(tokenOf(c));
    if (!notified) return await refuse(c, 403, t("notification.forbidden"));
    return await showPage(c, {}, { notified });
  });

  app.post("/diagnostics/bundle", async (c) => {
    const waitMs = isBundling ? 10_000 : bundles.take(userOf(c), port.now());
    if (waitMs > 0) return await limited(c, waitMs);
    isBundling = true;
    keepOpen(c);
    try {
      const archive = await diagnostics.bundle(tokenOf(c));
      return c.body(archive.slice().buffer, 200, {
        "Content-Type": "application/gzip",
        "Content-Disposition": 'attachment; filename="metallb-bundle.tar.gz"',
        "Cache-Control": "no-store",
      });
    } finally {
      isBundling = false;
    }
  });

  app.on("GET", ["/diagnostics/probe", "/diagnostics/notification", "/diagnostics/bundle"], (c) =>
    c.redirect("/diagnostics", 303),
  );

  async function showPage(
    c: PageContext,
    question: Partial<ProbeQuestion>,
    { outcome, notified }: { outcome?: ProbeOutcome; notified?: WebhookAnswer } = {},
  ): Promise<Response> {
    const props = {
      overview: port.overview(),
      otherComponents: await diagnostics.otherComponents(tokenOf(c)),
      question,
      outcome,
      hasWebhook: diagnostics.testNotification !== undefined,
      notified,
    };
    return await showRegion(c, <DiagnosticsPage {...props} />, {
      title: t("nav.diagnostics"),
      section: "diagnostics",
      status: outcome?.ok === false && outcome.why === "forbidden" ? 403 : 200,
    });
  }

  async function limited(c: PageContext, waitMs: number): Promise<Response> {
    const seconds = Math.ceil(waitMs / 1_000);
    c.header("Retry-After", String(seconds));
    return await refuse(c, 429, t("probe.limited", { seconds }));
  }

  async function refuse(c: PageContext, status: 403 | 422 | 429, sentence: string): Promise<Response> {
    keepPage(c, sentence);
    return await showMessage(c, status, t("nav.diagnostics"), sentence, "diagnostics");
  }
  return app;
}
