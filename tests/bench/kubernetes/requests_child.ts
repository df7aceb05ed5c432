/**
 * See `LineProcess`. The first line starts requests to its addresses: each over a new connection, or with `isKeptAlive` as a POST over
 * an open one, or with `isDns` as a query. The second ends them, and gets for each address the times at which the lost ones began.
 * The line "peek" in between gets the time of the last loss, or 0, and the line "list" gets the losses so far.
 * The rate holds on a busy machine too: a late request is made up for.
 */
import { Resolver } from "node:dns/promises";
import { fetchFrom } from "../../e2e/support/http_pinger_child.ts";

/** With `hasFreshPorts`, requests take their source ports in turn from this range. At 50 requests a second, it lasts for three minutes. */
const freshPorts = { first: 1_024, count: 8_976 };

let isEnding = false;
let lastLostAt = 0;
let lost: number[][] = [];
let calling: Promise<unknown> | undefined;

for await (const line of console) if (line) console.log(JSON.stringify(await answer(JSON.parse(line))));
process.exit();

async function answer(question: string | object): Promise<unknown> {
  if (question === "peek") return lastLostAt;
  if (question === "list") return lost;
  if (calling) {
    isEnding = true;
    await calling;
    return lost.map((times) => times.toSorted((a, b) => a - b));
  }
  const { addresses, everyMs, patienceMs, isKeptAlive, isDns, hasFreshPorts } = question;
  // The count starts from the time, so that this process continues behind the ports of an earlier one.
  let usedPorts = Math.floor(Date.now() / everyMs) * addresses.length;
  const nextPort = () => (hasFreshPorts ? freshPorts.first + (usedPorts++ % freshPorts.count) : undefined);
  const get = (address: string) => fetchFrom(address, patienceMs, { localPort: nextPort() });
  const request = isDns ? lookUp : isKeptAlive ? post : get;
  lost = addresses.map(() => []);
  calling = Promise.all(
    addresses.map((address, at) => keepCalling(() => request(address, patienceMs), everyMs, lost[at])),
  );
  return "started";
}

async function keepCalling(
  request: () => Promise<string>,
  everyMs: number,
  lostTimes: number[],
): Promise<void> {
  const call = async (): Promise<void> => {
    const beganAt = Date.now();
    if ((await request()) === "answered") return;
    lastLostAt = Date.now();
    lostTimes.push(beganAt);
  };
  const calls: Promise<void>[] = [];
  for (let dueMs = performance.now(); !isEnding; dueMs += everyMs) {
    await Bun.sleep(Math.max(0, dueMs - performance.now()));
    calls.push(call());
  }
  await Promise.all(calls);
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
