import { expect, test } from "bun:test";
import { resolve } from "node:path";
import { must } from "../support/run.ts";

/** Bun reads the variables when it starts, so the requests come from another process. */
const ask = `
  import { speakerFetch } from ${JSON.stringify(resolve(import.meta.dir, "../../controller/speaker_link.ts"))};
  const init = { headers: { Authorization: "Bearer secret" }, signal: AbortSignal.timeout(20_000) };
  for (const url of process.env.SPEAKERS.split(" "))
    console.log(await speakerFetch()(url, init).then((answer) => answer.text(), () => "away"));`;

test("requests to speakers take no proxy, also when the speaker is away", async () => {
  const serve = (text: string) =>
    Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: () => new Response(text) });
  const away = serve("");
  await using proxy = serve("proxy");
  await using speaker = serve("speaker");
  const SPEAKERS = `${speaker.url} ${away.url}`;
  await away.stop();
  const url = proxy.url.href;
  const env = { SPEAKERS, HTTP_PROXY: url, http_proxy: url, ALL_PROXY: url, NO_PROXY: "", no_proxy: "" };
  expect(await must([process.execPath, "-e", ask], { env })).toBe("speaker\naway\n");
}, 60_000);
