import { readdirSync } from "node:fs";
import { loadavg } from "node:os";
import { cpuMsOf, memoryOf } from "../bench/measure.ts";
import type { TestCluster } from "../e2e/support/cluster.ts";
import { nodes } from "./churn.ts";
import type { Journal, ProcessSample } from "./journal.ts";

/** Between faults: records what the processes use, and what has not recovered. */
export async function takeSample(cluster: TestCluster, journal: Journal): Promise<void> {
  const { stations, bgpSessions = [] } = await cluster.status();
  const complain = (message: string): void => journal.write({ type: "error", step: "recovery", message });
  const processes: ProcessSample[] = [];
  for (const station of stations) {
    for (const { name: part, pid, state } of station.processes) {
      if (part !== "speaker" && part !== "controller") continue;
      const name = part === "speaker" ? `speaker ${station.name}` : part;
      if (state !== "ready") complain(`${name}: ${state}`);
      if (state !== "ended") processes.push(await measure(name, pid));
    }
  }
  if (bgpSessions.length !== nodes.length) complain(`BGP sessions only with: ${bgpSessions.join(", ")}`);
  journal.write({ type: "sample", processes, events: await countEvents(cluster), load: loadavg()[0] ?? 0 });
}

async function measure(name: string, pid: number): Promise<ProcessSample> {
  const descriptors = readdirSync(`/proc/${pid}/fd`).length;
  return { name, pid, rssMB: (await memoryOf(pid)).nowMB, descriptors, cpuMs: await cpuMsOf(pid) };
}

async function countEvents(cluster: TestCluster): Promise<number> {
  const { items, metadata } = JSON.parse(await cluster.kubectl("get", "--raw", "/api/v1/events?limit=1"));
  return items.length + (metadata.remainingItemCount ?? 0);
}
