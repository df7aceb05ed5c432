import { dlopen } from "bun:ffi";
import { readFileSync } from "node:fs";

export interface Usage {
  /** The CPU time since the process started, including all its threads and the programs that it has run. */
  readonly cpuMs: number;
  /** Anonymous memory and page tables: a container's working set, if the runtime has read the image's files. */
  readonly privateMiB: number;
  /** Also counts the pages of the program's file, which the kernel shares and can drop. */
  readonly residentMiB: number;
  readonly peakMiB: number;
}

const { symbols: libc } = dlopen("libc.so.6", {
  clock_getcpuclockid: { args: ["i32", "ptr"], returns: "i32" },
  clock_gettime: { args: ["i32", "ptr"], returns: "i32" },
});

export function usageOf(pid: number): Usage {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const mebibytes = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+(\\d+) kB`, "m").exec(status)?.[1]) / 1024;
  return {
    cpuMs: exactCpuMs(pid) + childrenCpuMs(pid),
    privateMiB: mebibytes("RssAnon") + mebibytes("VmPTE"),
    residentMiB: mebibytes("VmRSS"),
    peakMiB: mebibytes("VmHWM"),
  };
}

/** The machine code that JavaScriptCore has compiled, which is the only memory that is both writable and executable. */
export function compiledMiBOf(pid: number): number {
  const mappings = readFileSync(`/proc/${pid}/smaps`, "utf8").matchAll(/^\S+ rwxp .*?^Anonymous: +(\d+)/gms);
  return [...mappings].reduce((sum, [, kibibytes]) => sum + Number(kibibytes), 0) / 1024;
}

/** cutime and cstime, in ticks of 10 ms. */
function childrenCpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1).split(" ");
  return 10 * (Number(fields[13]) + Number(fields[14]));
}

/** /proc counts in ticks of 10 ms, which is more than an idle process needs in ten seconds. */
function exactCpuMs(pid: number): number {
  const clock = new Int32Array(1);
  const time = new BigInt64Array(2);
  if (libc.clock_getcpuclockid(pid, clock) !== 0 || libc.clock_gettime(clock[0] ?? 0, time) !== 0)
    throw new Error(`Cannot read the CPU time of process ${pid}: it has ended`);
  return Number(time[0]) * 1e3 + Number(time[1]) / 1e6;
}
