/**
 * Cost of a console page with 10,000 Services: all announced by 30 speakers, and with 9,900 not announced.
 * "first" is the first request after a change, "next" the request of another reader before the next change.
 */
import { encode, incidentsFormat } from "#controller/incidents/stored.ts";
import { limits } from "#core/incidents/mod.ts";
import { resources } from "#k8s/mod.ts";
import { fillCluster, openRealConsole, realToken } from "../console/real_console.ts";
import { median, table } from "./measure.ts";

const size = { services: 10_000, nodes: 30, hasBgp: true, hasProofs: true };
const rounds = 15;
/** Arguments choose some of them. */
const pages = [
  "/",
  "/strip",
  "/services",
  "/services?state=unannounced",
  "/services?search=s77&sort=address",
  "/services/default/s42",
  "/pools",
  "/layer2",
  "/bgp",
  "/speakers",
  "/speakers/node7",
  "/configuration",
  "/history",
  "/incidents",
  "/search?q=s123",
].filter((page) => Bun.argv.length < 3 || Bun.argv.includes(page));

let changeCount = 0;
const api = await fillCluster(size);
const rows: (string | number)[][] = [];
const unwatched: (string | number)[][] = [];
for (const announced of [size.services, 100]) await measure(announced);
table(
  `CPU ms of one request with ${size.services.toLocaleString("en")} Services on ${size.nodes} nodes, median of ${rounds}`,
  ["page", "announced", "first", "next"],
  rows,
);
table("CPU ms while nobody has a page open", ["announced", "10 s of rest", "1,000 changes"], unwatched);
api.close();
process.exit(0);

async function measure(announced: number): Promise<void> {
  await storeFullRecord();
  const { app, loop, stop } = await openRealConsole(api, size, announced);
  // Services count as unannounced only after a while.
  await Bun.sleep(8_000);
  const login = await app.request(`http://console/login?token=${realToken}`);
  const headers = { Cookie: login.headers.getSetCookie().join("; "), "HX-Request-Type": "partial" };
  const ask = async (page: string) => {
    const answer = await app.request(`http://console${page}`, { headers });
    await answer.text();
    if (!answer.ok) throw new Error(`${page}: ${answer.status}`);
  };
  // As after some minutes, when the functions are compiled.
  for (let round = 0; round < rounds; round++) for (const page of pages) await ask(page);
  for (const page of pages) {
    const first: number[] = [];
    const next: number[] = [];
    for (let round = 0; round < rounds; round++) {
      await change(round);
      for (const costs of [first, next]) costs.push(await cpuMs(() => ask(page)));
    }
    rows.push([page, announced, median(first), median(next)]);
  }
  const rest = await cpuMs(() => Bun.sleep(10_000));
  const changes = await cpuMs(() => {
    for (let index = 0; index < 1_000; index++) {
      const service = `default/s${index}`;
      loop.send({ type: "service", service, view: loop.state.allocations.view(service) });
    }
  });
  unwatched.push([announced, rest, changes]);
  stop();
}

/** A Service's Pod moves to another node, as in a deployment. That changes the map too. */
async function change(round: number): Promise<void> {
  const nodeName = `node${1 + (changeCount++ % (size.nodes - 1))}`;
  const patch = { endpoints: [{ addresses: ["10.244.0.9"], nodeName, conditions: { ready: true } }] };
  await api.client.patch(
    resources.endpointSlices,
    { name: `s${round}`, namespace: "default" },
    "merge",
    patch,
  );
  await Bun.sleep(20);
}

/** As many outages and faults as are kept, spread over 30 days. */
function storeFullRecord(): Promise<void> {
  const now = Date.now();
  const spread = (length: number, more: (index: number) => object) =>
    Array.from({ length }, (_, index) => {
      const endedAt = now - (index * limits.ageMs) / length;
      return { startedAt: endedAt - 20_000, endedAt, ...more(index) };
    });
  const record = {
    observed: [{ startedAt: now - limits.ageMs, endedAt: now }],
    faults: spread(limits.others, (index) => ({ kind: "cut-off", nodes: [`node${index % size.nodes}`] })),
    outages: spread(limits.outages, (index) => ({
      service: `default/s${index}`,
      code: "announce.no-endpoints",
      about: `Service/default/s${index}`,
    })),
    unknownUntil: [],
  };
  return incidentsFormat.write(api.client, "metallb-system", { text: encode(record, now, undefined) });
}

async function cpuMs(work: () => unknown): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}
