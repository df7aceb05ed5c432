import { table } from "../measure.ts";
import { nodes, type Process, type Reading } from "./installation.ts";
import type { Usage } from "./usage.ts";

function sum({ usage }: Reading, processes: readonly Process[], field: keyof Usage): number {
  return processes.reduce((total, name) => total + usage[name][field], 0);
}

/** CPU between two readings, and memory at the second. */
export function printRest(title: string, from: Reading, to: Reading): void {
  const seconds = (to.atMs - from.atMs) / 1e3;
  const row = (name: string, processes: readonly Process[]): (string | number)[] => {
    const mean = (reading: Reading, field: keyof Usage): number =>
      sum(reading, processes, field) / processes.length;
    const millicores = (mean(to, "cpuMs") - mean(from, "cpuMs")) / seconds;
    return [name, millicores, mean(to, "privateMiB"), mean(to, "residentMiB"), mean(to, "peakMiB")];
  };
  table(
    `${title}, for ${Math.round(seconds)} s`,
    ["", "millicores", "private MiB", "RSS MiB", "peak RSS MiB"],
    [row("controller", ["controller"]), row("speaker", nodes), row("Bun that only watches", ["bare"])],
  );
}

export function printCreation(services: number, from: Reading, to: Reading): void {
  const each = (...processes: Process[]): number =>
    (sum(to, processes, "cpuMs") - sum(from, processes, "cpuMs")) / services;
  table(
    `${services.toLocaleString("en")} Services created, announced and their statuses written in ${Math.round((to.atMs - from.atMs) / 1e3)} s`,
    ["", "CPU ms for each"],
    [
      ["controller", each("controller")],
      ["three speakers", each(...nodes)],
      ["together", each("controller", ...nodes)],
      ["Bun that only watches", each("bare")],
      ["the API server", each("api")],
    ],
  );
}

/** The requests between two readings, divided by `units`. */
export function printRequests(heading: string, units: number, from: Reading, to: Reading): void {
  const rows = Object.entries(to.requests)
    .map(([kind, count]) => [kind, (count - (from.requests[kind] ?? 0)) / units] as const)
    .sort(([, a], [, b]) => b - a);
  const all = rows.reduce((total, [, count]) => total + count, 0);
  table(
    "API requests of all parts",
    ["", heading],
    [...rows.filter(([, count]) => count >= 0.01), ["all", all]],
  );
}
