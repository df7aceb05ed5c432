/** A file of the container's own cgroup; empty if there is none. */
export function readCgroup(file: string): string {
  try {
    // An import would also load it in the data plane's thread.
    return process.getBuiltinModule("node:fs").readFileSync(`/sys/fs/cgroup/${file}`, "utf8");
  } catch {
    return "";
  }
}

/** From cgroup version 2 or 1. Undefined without a limit. */
export function cpuLimitMillicores(read: (file: string) => string = readCgroup): number | undefined {
  const text = read("cpu.max") || `${read("cpu/cpu.cfs_quota_us")} ${read("cpu/cpu.cfs_period_us")}`;
  const [quota = 0, period = 0] = text.split(" ").map(Number);
  return quota > 0 && period > 0 ? (1_000 * quota) / period : undefined;
}
