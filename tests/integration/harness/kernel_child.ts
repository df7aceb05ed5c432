/** A speaker's driver of the kernel in its network namespace, for `KernelDriver`. */
import { deserialize, serialize } from "node:v8";
import { systemClock } from "#clock/mod.ts";
import { signalToRules } from "#io/mod.ts";
import { LinuxKernel, Reconciler } from "#speaker/kernel/mod.ts";

const log = { debug() {}, warn() {} };
let [revision, result, found, repairs, calls] = [0, undefined, {}, [], []];
let returned: string[] = [];
let kernel: LinuxKernel;
let reconciler: Reconciler | undefined;

for await (const line of console) {
  if (!line) continue;
  const { restart, order, forget, probes, links, counters, count, signal } = JSON.parse(line);
  if (links) {
    const kernel = new LinuxKernel(0, systemClock);
    console.log(JSON.stringify(serialize(await kernel.readLinks()).toString("base64")));
    kernel.close();
    continue;
  }
  if (counters) found = await kernel.readCounters(...deserialize(Buffer.from(counters, "base64")));
  if (signal) signalToRules(signal);
  if (restart) await start(restart.protocol);
  if (forget) await kernel.deleteConntrackEntries(forget);
  if (count) {
    const [to, from] = [
      await kernel.countConnections(new Set(count)),
      await kernel.countFlowsFrom(new Set(count)),
    ];
    found = { to, from };
  }
  if (probes) returned = await kernel.probe(probes);
  const wanted = order && deserialize(Buffer.from(order, "base64"));
  if (order) reconciler.set({ ...wanted, revision: ++revision });
  const isDone = () => result?.revision === revision && wanted.reads.every((area) => area in found);
  while (order && !isDone()) await Bun.sleep(2);
  const state = { ...result, returned, found, repairs, calls, now: systemClock.steady() };
  console.log(JSON.stringify(serialize(state).toString("base64")));
}
process.exit();

async function start(protocol: number): Promise<void> {
  await reconciler?.stop();
  [found, repairs, calls] = [{}, [], []];
  kernel = new LinuxKernel(protocol, systemClock);
  for (const name of ["readTable", "readRoutes", "apply"]) {
    const method = kernel[name].bind(kernel);
    kernel[name] = (...args) => calls.push(name) && method(...args);
  }
  const send = (event) => {
    if (event.type !== "kernel") Object.assign(found, event.found);
    else if (event.pending.length === 0) result = event;
  };
  reconciler = new Reconciler(kernel, {
    send,
    repairing: (area) => repairs.push(area),
    log,
    clock: systemClock,
  });
}
