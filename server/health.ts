import { Hono } from "hono";
import { serve } from "./serve.ts";

/** Why the process is not ready yet, in words; empty when it is. */
export type Readiness = () => readonly string[];

/**
 * The kubelet's probes: `/livez` and `/healthz` always answer; `/readyz` answers 503 with the reasons until the process
 * has been ready once.
 */
export function createHealth(waitingFor: Readiness): Hono {
  const app = new Hono();
  let wasReady = false;
  for (const path of ["/healthz", "/livez"]) app.get(path, (c) => c.text("ok"));
  app.get("/readyz", (c) => {
    const reasons = wasReady ? [] : waitingFor();
    wasReady ||= reasons.length === 0;
    return wasReady ? c.text("ok") : c.text(`not ready: ${reasons.join("; ")}`, 503);
  });
  return app;
}

/** A part replaces this function as its start goes on. */
export interface Probes {
  waitingFor: Readiness;
}

/**
 * Serves the probes on their own port, as MetalLB does; port 0 serves none. They answer before the part starts, so that
 * the kubelet kills no part that waits for something.
 */
export async function startWithProbes<Part extends { stop(): Promise<void> }>(
  { hostname, port = 0 }: { hostname: string; port?: number },
  start: (probes: Probes) => Promise<Part>,
): Promise<Part> {
  const probes: Probes = { waitingFor: () => ["it is starting"] };
  if (port === 0) return await start(probes);
  const served = await serve(
    createHealth(() => probes.waitingFor()),
    { hostname, port },
  );
  try {
    const part = await start(probes);
    return { ...part, stop: () => part.stop().finally(() => served.stop()) };
  } catch (error) {
    await served.stop();
    throw error;
  }
}
