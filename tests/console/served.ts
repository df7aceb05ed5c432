import { createConsole, serve } from "#server/mod.ts";
import type { Served } from "#server/serve.ts";
import { FixtureAuth, FixturePort, readerOptions } from "./fixture_port.ts";
import type { World } from "./world/mod.ts";

export interface ServedConsole {
  port: FixturePort;
  auth: FixtureAuth;
  served: Served;
  origin: string;
  /** Number of requests for event streams so far, because a page does not see the requests of a shared worker. */
  streams: number;
  /** Answers this many requests for the stream with 503. */
  refusedStreams: number;
}

/** Like the Secret that replicas share: sessions survive a restart of the console. */
const sessionKey = Promise.resolve(new Uint8Array(32).fill(1));

/** The console over a made-up cluster, on loopback. */
export async function serveConsole(world: World, tcpPort = 0): Promise<ServedConsole> {
  const port = new FixturePort(world);
  const auth = new FixtureAuth();
  const app = createConsole({
    ...readerOptions,
    port,
    auth,
    sessionKey,
    version: "0.1.0",
  });
  const counts = { streams: 0, refusedStreams: 0 };
  const answer = app.fetch;
  app.fetch = (request, ...rest) => {
    if (new URL(request.url).pathname === "/events") {
      counts.streams++;
      if (counts.refusedStreams-- > 0) return new Response("busy", { status: 503 });
    }
    return answer(request, ...rest);
  };
  const served = await serve(app, { hostname: "127.0.0.1", port: tcpPort });
  return Object.assign(counts, { port, auth, served, origin: `http://127.0.0.1:${served.port}` });
}
