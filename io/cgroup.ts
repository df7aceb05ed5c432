/** Kubernetes can resize a Pod in place, and so change or add a limit while the process runs. */
export const limitsReadEveryMs = 20_000;

/**
 * A file of the container's own cgroup; empty if there is none. Most containers have their cgroup mounted at /sys/fs/cgroup. In version
 * 2, one that shares the node's cgroup namespace, as a privileged container does, has the node's whole hierarchy there.
 */
export function readCgroup(file: string, read: (path: string) => string = readOrEmpty): string {
  const own = /^0::(\/.+)$/m.exec(read("/proc/self/cgroup"))?.[1];
  return (own && read(`/sys/fs/cgroup${own}/${file}`)) || read(`/sys/fs/cgroup/${file}`);
}

function readOrEmpty(path: string): string {
  try {
    // An import would also load it in the data plane's thread.
    return process.getBuiltinModule("node:fs").readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
