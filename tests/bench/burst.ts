/**
 * 10,000 Services wait; then a pool is applied. For comparison, a bare client writes the same statuses, as
 * many at a time as the controller does.
 */
import { poolAnnotation } from "#core/ipam/mod.ts";
import { type KubeClient, resources } from "#k8s/mod.ts";
import { BenchCluster, inParallel } from "./cluster.ts";
import { readOptions } from "./cost/options.ts";
import { usageOf } from "./cost/usage.ts";
import { nthAddress } from "./examples.ts";
import { table } from "./measure.ts";

const { services, program } = readOptions({ services: 10_000 });
/** As in controller/leader/status_writer.ts. */
const writersMax = 8;
const timeoutMs = 120_000;
const rows: (string | number)[][] = [];

const cluster = await BenchCluster.start();
try {
  const metallb = program ?? (await cluster.compile());
  const client = await cluster.client();
  await cluster.send({ do: "services", count: services });
  // Counting costs the API server something, so it does so in both cases.
  await cluster.send({ do: "watch" });
  await measure("a bare client writes their status", process.pid, () => writeStatuses(client, true));
  await writeStatuses(client, false);

  const controller = cluster.startController(metallb);
  await controller.allocating(timeoutMs);
  // The measurement begins when the events about the missing pool are written.
  await Bun.sleep(2_000);
  await quiet(controller.pid);
  await cluster.send({ do: "watch" });
  await measure("the controller gives them addresses", controller.pid, async () => {
    await cluster.send({ do: "pool", cidr: "10.0.0.0/16" });
    const servedAt = await cluster.send({ do: "served", count: services, timeoutMs });
    if (servedAt === null) throw new Error(`not every Service has an address after ${timeoutMs} ms`);
  });
  await measure("and then writes their events", controller.pid, () => quiet(controller.pid));
  const changes = (await cluster.send({ do: "changes" })) as Record<string, number>;
  const peak = Math.round(usageOf(controller.pid).peakMiB);
  await controller.stop();
  // The machine's speed drifts, and the API server holds more objects by now.
  await writeStatuses(client, false);
  await measure("the bare client again", process.pid, () => writeStatuses(client, true));
  table(
    `${services.toLocaleString("en")} Services, ${writersMax} writes at a time`,
    ["", "seconds", "CPU ms each", "the API's CPU ms each"],
    rows,
  );
  const [before = 0, ours = 0, , after = 0] = rows.map(([, seconds]) => Number(seconds));
  console.log(
    `  The addresses took ${((2 * ours) / (before + after)).toFixed(2)} times as long as with the bare client.`,
  );
  console.log(
    `  The controller wrote ${changes.services} statuses and ${changes.events} events; peak RSS ${peak} MiB.`,
  );
} finally {
  await cluster.stop();
}

async function measure(what: string, pid: number, work: () => Promise<void>): Promise<void> {
  const startedAt = performance.now();
  const before = [pid, cluster.apiPid].map((each) => [each, usageOf(each).cpuMs] as const);
  await work();
  const cpu = before.map(([each, cpuMs]) => (usageOf(each).cpuMs - cpuMs) / services);
  rows.push([what, (performance.now() - startedAt) / 1e3, ...cpu]);
}

/** Sets or removes what the controller writes: the address and the name of its pool. */
function writeStatuses(client: KubeClient, isSet: boolean): Promise<void> {
  return inParallel(services, writersMax, (index) =>
    client.patch(
      resources.services,
      { name: `s${index}`, namespace: "default", subresource: "status" },
      "merge",
      {
        metadata: { annotations: { [poolAnnotation]: isSet ? "first-pool" : null } },
        status: { loadBalancer: { ingress: isSet ? [{ ip: nthAddress("10.1.0.0", index) }] : null } },
      },
    ),
  );
}

/** Until the process has used hardly any CPU for half a second, or the time limit. */
async function quiet(pid: number): Promise<void> {
  const until = performance.now() + timeoutMs;
  for (let before = -Infinity; performance.now() < until; await Bun.sleep(500)) {
    const now = usageOf(pid).cpuMs;
    if (now - before <= 5) return;
    before = now;
  }
}
