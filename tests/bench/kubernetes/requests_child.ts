/**
 * See `LineProcess`. The first line starts requests to its addresses: each over a new connection, or with `isKeptAlive` as a POST over
 * an open one, or with `isDns` as a query. The second ends them, and gets for each address the times at which the lost ones began.
 * The line "peek" in between gets the time of the last loss, or 0. The rate holds on a busy machine too: a late request is made up for.
 */
import { Resolver } from "node:dns/promises";
import { fetchFrom } from "../../e2e/support/http_pinger_child.ts";

let isEnding = false;
let lastLostAt = 0;
let lost: Promise<number[][]> | undefined;

for await (const line of console) {
  if (!line) continue;
  if (line === '"peek"') {
    console.log(JSON.stringify(lastLostAt));
    continue;
  }
  const { addresses, everyMs, patienceMs, isKeptAlive, isDns } = JSON.parse(line);
  isEnding = lost !== undefined;
  lost ??= Promise.all(
    addresses.map((address: string) =>
      findLost(() => (isDns ? lookUp : isKeptAlive ? post : fetchFrom)(address, patienceMs), everyMs),
    ),
  );
  console.log(JSON.stringify(isEnding ? await lost : "started"));
}
process.exit();

async function findLost(request: () => Promise<string>, everyMs: number): Promise<number[]> {
  const outcomes: Promise<number[]>[] = [];
  for (let dueMs = performance.now(); !isEnding; dueMs += everyMs) {
    await Bun.sleep(Math.max(0, dueMs - performance.now()));
    const beganAt = Date.now();
    const lostOf = (outcome: string): number[] => {
      if (outcome === "answered") return [];
      lastLostAt = Date.now();
      return [beganAt];
    };
    outcomes.push(request().then(lostOf));
  }
  return (await Promise.all(outcomes)).flat();
}

function post(address: string, patienceMs: number): Promise<string> {
  return fetch(`http://${address}/`, {
    method: "POST",
    body: "order",
    proxy: false,
    signal: AbortSignal.timeout(patienceMs),
  })
    .then(async (response) => ((await response.text()) && response.ok ? "answered" : "failed"))
    .catch(() => "failed");
}

function lookUp(server: string, patienceMs: number): Promise<string> {
  const resolver = new Resolver({ timeout: patienceMs, tries: 1 });
  resolver.setServers([server]);
  return resolver.resolve4("kubernetes.default.svc.cluster.local").then(
    () => "answered",
    () => "failed",
  );
}
