import { Hono } from "hono";
import * as v from "valibot";
import type { ReportTables, SpeakerState } from "#core/cluster/mod.ts";
import { formatAddress, parseAddress } from "#core/net/mod.ts";
import { createHealth, type Readiness } from "../health.ts";
import type { MetricsPort } from "../ports.ts";
import { serveMetrics } from "../routes/metrics.ts";
import { keepOpen, remoteAddress } from "../serve.ts";
import { allowOnly, type SpeakerAuth } from "./speaker_access.ts";
import { baseHeader, StateSnapshots } from "./state_changes.ts";

export interface SpeakerServerOptions {
  version(): number;
  /** Called only for a response that holds the state. */
  state(): SpeakerState;
  /** They have the long lists of the state. Without them every answer is the whole state. */
  readonly tables?: () => ReportTables;
  /** Resolves when the version is above `after`, after `timeoutMs`, or when the client disconnects. */
  waitForChange(after: number, timeoutMs: number, signal: AbortSignal, holdMs: number): Promise<void>;
  waitingFor?: Readiness;
  /** Looks for an address on the network; undefined: not supported. `request` is the JSON body, if it is valid. */
  probe?: ((request: unknown, signal: AbortSignal) => Promise<ProbeAnswer>) | undefined;
  /** The address that a Pod on this node calls out from, once it does. */
  sourceOf?(pod: string): string | undefined;
  auth: SpeakerAuth;
  /** Undefined: there is no /metrics. */
  metrics: MetricsPort | undefined;
}

export interface ProbeAnswer {
  readonly status: 200 | 409 | 422 | 503;
  readonly body: object;
}

const waitMaxSeconds = 60;

const seconds = v.exactOptional(
  v.pipe(v.string(), v.regex(/^\d+(\.\d+)?$/), v.toNumber(), v.maxValue(waitMaxSeconds)),
  "0",
);
/** `after`: the client's version; `wait`: how long it waits for a newer one; `hold`: for how long only news of the members ends that wait. */
const query = v.object({
  after: v.exactOptional(v.pipe(v.string(), v.digits(), v.toNumber())),
  wait: seconds,
  hold: seconds,
});

/** Serves `/metrics`, `/egress` and the health checks to everyone. The paths under `/api/v1` need a token. */
export function createSpeakerServer(options: SpeakerServerOptions): Hono {
  const app = new Hono();
  const snapshots = options.tables && new StateSnapshots(options.tables);
  app.route("/", createHealth(options.waitingFor ?? (() => [])));
  app.get("/metrics", serveMetrics(options.metrics));
  app.get("/egress/:pod", (c) => {
    const pod = parseAddress(c.req.param("pod"));
    if (!pod) return c.text("the path must end with the Pod's IP address\n", 400);
    const source = options.sourceOf?.(formatAddress(pod));
    // A Pod may call from another of its addresses, so the status is the same for every caller.
    const isOwn = remoteAddress(c) === formatAddress(pod);
    return source
      ? c.text(`${isOwn ? source : "ready"}\n`)
      : c.text("this Pod does not call out from a Service's address yet\n", 503);
  });
  app.get("/api/v1/state", allowOnly("readers", options.auth), async (c) => {
    const parsed = v.safeParse(query, c.req.query());
    if (!parsed.success) {
      return c.json(
        {
          error: `after takes a version, wait and hold take seconds from 0 to ${waitMaxSeconds}: got ${c.req.url}`,
        },
        422,
      );
    }
    const { after, wait, hold } = parsed.output;
    if (after !== undefined && wait > 0 && (hold > 0 || options.version() <= after)) {
      keepOpen(c);
      await options.waitForChange(after, wait * 1_000, c.req.raw.signal, hold * 1_000);
    }
    c.header("Cache-Control", "no-store");
    // The state of a node with thousands of routes is large, so an unchanged one is not sent again.
    if (c.req.header("If-None-Match") === `"${options.version()}"`) return c.body(null, 304);
    return c.json(snapshots?.answer(options.state(), c.req.header(baseHeader)) ?? options.state());
  });
  const { probe } = options;
  if (probe) {
    app.post("/api/v1/probe", allowOnly("probers", options.auth), async (c) => {
      const request: unknown = await c.req.json().catch(() => undefined);
      const { status, body } = await probe(request, c.req.raw.signal);
      return c.json(body, status);
    });
  }
  app.notFound((c) => c.json({ error: `${c.req.path} is not served here` }, 404));
  return app;
}
