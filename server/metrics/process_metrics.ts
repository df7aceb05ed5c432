import { readdirSync, readFileSync } from "node:fs";

/** The value for "no limit" in Go's client: 2^64 - 1. */
const unlimited = 2 ** 64;

/**
 * The gauges that all Prometheus clients have (prometheus.io "Writing client libraries", process metrics); shared
 * dashboards use them for memory and file descriptors. Only Linux has all of them.
 */
export function addProcessGauges(add: (name: string, help: string, read: () => number) => void): void {
  add("process_start_time_seconds", "Start of the process, Unix time", () => performance.timeOrigin / 1000);
  add("process_resident_memory_bytes", "Resident memory", () => process.memoryUsage.rss());
  if (process.platform !== "linux") return;
  const virtualKib = (): number => Number(field("/proc/self/status", /^VmSize:\s+(\d+) kB/m));
  add("process_virtual_memory_bytes", "Virtual memory", () => virtualKib() * 1024);
  add("process_virtual_memory_max_bytes", "Limit of virtual memory", () => limit("Max address space"));
  // Reading the folder opens one more descriptor.
  add("process_open_fds", "Open file descriptors", () => readdirSync("/proc/self/fd").length - 1);
  add("process_max_fds", "Limit of open file descriptors", () => limit("Max open files"));
}

/** Soft limits, as setrlimit(2) enforces them. */
function limit(name: string): number {
  const soft = field("/proc/self/limits", new RegExp(`^${name}\\s+(\\S+)`, "m"));
  return soft === "unlimited" ? unlimited : Number(soft);
}

function field(file: string, pattern: RegExp): string {
  return pattern.exec(readFileSync(file, "utf8"))?.[1] ?? "NaN";
}
