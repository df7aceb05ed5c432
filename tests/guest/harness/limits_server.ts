/** Runs in a Pod, and answers with what the product's code reports about the Pod's limits. `/N` first grows the process to N MiB. */
import { readFileSync } from "node:fs";
import { watchCpuLimit } from "../../../io/cpu_limit.ts";
import { watchMemoryLimit } from "../../../io/memory_limit.ts";

const seen = {
  hasOwnNamespace: readFileSync("/proc/self/cgroup", "utf8").includes("0::/\n"),
  millicores: null,
  isFull: false,
};
const fastClock = {
  after(ms: number, run: () => void) {
    const timer = setTimeout(run, ms / 40);
    return () => clearTimeout(timer);
  },
};
const context = { clock: fastClock, signal: new AbortController().signal };
watchCpuLimit(context, (millicores) => (seen.millicores = millicores ?? null));
watchMemoryLimit(context, (isFull) => (seen.isFull = isFull));

const held: Uint8Array[] = [];

function anonymousMiB(): number {
  return Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync("/proc/self/status", "utf8"))[1]) / 1_024;
}

Bun.serve({
  port: 80,
  idleTimeout: 0,
  fetch({ url }) {
    const wantedMiB = Number(new URL(url).pathname.slice(1));
    while (anonymousMiB() < wantedMiB) held.push(new Uint8Array(2 ** 20).fill(1));
    return Response.json(seen);
  },
});
