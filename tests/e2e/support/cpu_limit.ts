import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

const isVersion1 = existsSync("/sys/fs/cgroup/cpu/cpu.cfs_quota_us");
const root = isVersion1 ? "/sys/fs/cgroup/cpu" : "/sys/fs/cgroup";
/** The kubelet's. */
const periodUs = 100_000;

export function canLimitCpu(): boolean {
  try {
    accessSync(root, constants.W_OK);
    return isVersion1 || /\bcpu\b/.test(readFileSync(join(root, "cgroup.subtree_control"), "utf8"));
  } catch {
    return false;
  }
}

/** Gives a process and some busy loops this much CPU together, until the result is disposed. */
export function limitCpu(pid: number, millicores: number, busyLoops: number): AsyncDisposable {
  const line = isVersion1 ? /^\d+:(?:\w+,)?cpu(?:,\w+)?:(.*)$/m : /^0::(.*)$/m;
  const former = join(root, line.exec(readFileSync(`/proc/${pid}/cgroup`, "utf8"))?.[1] ?? "");
  const group = join(root, `mlbt-${process.pid}-${pid}`);
  const quotaUs = (periodUs * millicores) / 1_000;
  mkdirSync(group);
  if (isVersion1) writeFileSync(join(group, "cpu.cfs_quota_us"), `${quotaUs}`);
  else writeFileSync(join(group, "cpu.max"), `${quotaUs} ${periodUs}`);
  const procs = join(group, "cgroup.procs");
  writeFileSync(procs, `${pid}`);
  const spin = `echo $$ > ${procs} || exit; while [ $SECONDS -lt 120 ]; do :; done`;
  const loops = Array.from({ length: busyLoops }, () => Bun.spawn(["bash", "-c", spin]));
  return {
    async [Symbol.asyncDispose]() {
      for (const loop of loops) loop.kill("SIGKILL");
      await Promise.all(loops.map(({ exited }) => exited));
      for (const each of readFileSync(procs, "utf8").split("\n").filter(Boolean))
        writeFileSync(join(former, "cgroup.procs"), each);
      rmdirSync(group);
    },
  };
}
