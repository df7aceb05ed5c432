import { Hono } from "hono";
import { compress } from "hono/compress";
import type { Fault } from "../fault.ts";
import { createHealth, type Readiness } from "../health.ts";
import type { MetricsPort } from "../ports.ts";
import { serveMetrics } from "../routes/metrics.ts";
import { strictHeaders } from "../strict_headers.ts";

export interface ControllerServerOptions {
  /** What `/readyz` waits for. */
  waitingFor: Readiness;
  /** Undefined: there is no /metrics. */
  metrics: MetricsPort | undefined;
  /** Called once, at the first request for another path. */
  openConsole(): Promise<Pick<Hono, "fetch">>;
  fault: Fault;
}

export interface ControllerApps {
  /** Probes and `/metrics`, and the console for all other requests. */
  everything: Hono;
  /** For a port that a proxy exposes: `/metrics` names every Service, and needs no login. */
  consoleOnly: Hono;
}

export function createControllerServer({
  waitingFor,
  metrics,
  openConsole,
  fault,
}: ControllerServerOptions): ControllerApps {
  let opened: ReturnType<typeof openConsole> | undefined;
  const withConsole = (app: Hono): Hono =>
    app
      .all("*", async (c) => {
        opened ??= openConsole();
        return (await opened).fetch(c.req.raw, c.env);
      })
      .onError((error, c) => {
        fault(`${c.req.method} ${c.req.path} failed`, { error, stack: error.stack });
        return c.text("The request failed; the controller's log has the cause.\n", 500);
      });
  const app = new Hono();
  app.use(strictHeaders);
  app.route("/", createHealth(waitingFor));
  app.get("/metrics", compress(), serveMetrics(metrics));
  // The API server passes no token on to a Pod, so `metallb get services` cannot use /api/v1.
  app.get("/metrics/services", compress(), (c) => {
    if (!metrics) return c.notFound();
    const items = metrics.servicePlaces?.();
    return items ? c.json({ items }) : c.text("This controller does not lead, or is starting.\n", 503);
  });
  return { everything: withConsole(app), consoleOnly: withConsole(new Hono()) };
}
