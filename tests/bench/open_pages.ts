/**
 * How long an allocation takes while many pages of the console are open. Rounds with and without pages alternate, so that a
 * change in the machine's speed affects both. Each page is a browser of its own, which behaves like public/live.js.
 */
import { resources } from "#k8s/mod.ts";
import { apiToken, BenchCluster, type ControllerProcess, exampleService } from "./cluster.ts";
import { readOptions } from "./cost/options.ts";
import { usageOf } from "./cost/usage.ts";
import { median, table } from "./measure.ts";

const { services, pages, rounds, program } = readOptions({ services: 1_000, pages: 50, rounds: 3 });
const paths = ["/", "/services", "/pools", "/layer2", "/services/default/s42"];
const allocationsPerRound = 40;
const allocationEveryMs = 500;
const timeoutMs = 120_000;

interface Samples {
  readonly allocationsMs: number[];
  /** The time between two notifications of one page. */
  readonly refreshesMs: number[];
  cpuMs: number;
  wallMs: number;
  privateMiB: number;
}

const cluster = await BenchCluster.start();
const client = await cluster.client();
let created = 0;
try {
  await cluster.send({ do: "nodes", count: 3 });
  await cluster.send({ do: "pool", cidr: "10.0.0.0/16" });
  await cluster.send({ do: "services", count: services, addressesFrom: "10.0.0.1" });
  await cluster.send({ do: "watch" });
  const controller = cluster.startController(program ?? (await cluster.compile()));
  await controller.allocating(timeoutMs);
  const [closed, open] = [noSamples(), noSamples()];
  for (let round = 0; round < rounds; round++) {
    await measure(controller, 0, closed);
    await measure(controller, pages, open);
  }
  table(
    `${services.toLocaleString("en")} Services, ${rounds * allocationsPerRound} allocations in each row`,
    [
      "open pages",
      "median ms",
      "mean ms",
      "p90 ms",
      "a page refreshes every s",
      "% of a core",
      "peak private MiB",
    ],
    [rowOf(0, closed), rowOf(pages, open)],
  );
} finally {
  await cluster.stop();
}

function noSamples(): Samples {
  return { allocationsMs: [], refreshesMs: [], cpuMs: 0, wallMs: 0, privateMiB: 0 };
}

function rowOf(
  count: number,
  { allocationsMs, refreshesMs, cpuMs, wallMs, privateMiB }: Samples,
): (string | number)[] {
  const sorted = allocationsMs.toSorted((a, b) => a - b);
  const mean = sorted.reduce((sum, ms) => sum + ms) / sorted.length;
  const p90 = sorted[Math.floor(0.9 * sorted.length)];
  const refresh = refreshesMs.length > 0 ? median(refreshesMs) / 1_000 : "";
  return [count, median(sorted), mean, p90, refresh, (100 * cpuMs) / wallMs, privateMiB];
}

async function measure(controller: ControllerProcess, count: number, samples: Samples): Promise<void> {
  const ended = new AbortController();
  const memory = setInterval(() => {
    samples.privateMiB = Math.max(samples.privateMiB, usageOf(controller.pid).privateMiB);
  }, 100);
  const opening = Array.from({ length: count }, (_, index) =>
    openPage(controller, paths[index % paths.length], ended.signal, samples),
  );
  await Promise.all(opening);
  await Bun.sleep(3_000);
  const [startedAt, { cpuMs }] = [performance.now(), usageOf(controller.pid)];
  for (let index = 0; index < allocationsPerRound; index++) {
    samples.allocationsMs.push(await allocate());
    await Bun.sleep(allocationEveryMs);
  }
  samples.cpuMs += usageOf(controller.pid).cpuMs - cpuMs;
  samples.wallMs += performance.now() - startedAt;
  clearInterval(memory);
  ended.abort();
}

/** From the request that creates a Service until the API server has its address. */
async function allocate(): Promise<number> {
  const startedAt = performance.now();
  await client.create(resources.services, exampleService(services + created++));
  if ((await cluster.send({ do: "served", count: created, timeoutMs })) === null)
    throw new Error(`a Service has no address after ${timeoutMs} ms`);
  return performance.now() - startedAt;
}

/** Resolves when the page is shown. It then refreshes its regions until the signal aborts. */
async function openPage(
  controller: ControllerProcess,
  path: string,
  signal: AbortSignal,
  samples: Samples,
): Promise<void> {
  const get = async (url: string, type = "partial"): Promise<Response> => {
    const headers = { Authorization: `Bearer ${apiToken}`, "HX-Request-Type": type };
    const answer = await controller.fetch(url, { headers, signal, redirect: "manual" });
    if (!answer.ok) throw new Error(`${url}: ${answer.status}`);
    return answer;
  };
  const unlessEnded = (error: unknown): void => {
    if (!signal.aborted) throw error;
  };
  const html = await (await get(path, "full")).text();
  const regions = Array.from(
    html.matchAll(/data-region="" hx-get="([^"]+)" hx-trigger="([^"]+)"/g),
    ([, url, triggers]) => ({
      triggers,
      refresh: queuedLast(() => get(url.replaceAll("&amp;", "&")).then((answer) => answer.text())),
    }),
  );
  if (regions.length === 0) throw new Error(`${path} has no region that refreshes`);
  const { body } = await get("/events");
  const follow = async (): Promise<void> => {
    let notifiedAt: number | undefined;
    for await (const text of body.pipeThrough(new TextDecoderStream())) {
      for (const [, topic] of text.matchAll(/^event: (\w+)/gm)) {
        for (const { triggers, refresh } of regions)
          if (triggers.includes(`${topic} from`)) refresh().catch(unlessEnded);
        if (topic !== "services") continue;
        if (notifiedAt !== undefined) samples.refreshesMs.push(performance.now() - notifiedAt);
        notifiedAt = performance.now();
      }
    }
  };
  follow().catch(unlessEnded);
}

/** Like `hx-sync="queue last"`: the calls during a request lead to one more request. */
function queuedLast(request: () => Promise<unknown>): () => Promise<void> {
  let calls = 0;
  return async () => {
    if (++calls > 1) return;
    while (calls > 0) {
      calls = 1;
      await request();
      calls--;
    }
  };
}
