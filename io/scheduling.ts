import { readdirSync, readlinkSync } from "node:fs";
import { getPriority, setPriority } from "node:os";
import { basename } from "node:path";
import { libc } from "./libc.ts";
import { MemoryBlock } from "./memory.ts";

/** sched_setattr(2) and sched_getattr(2) by number: glibc has them only from 2.41. */
const calls: Partial<Record<string, { set: number; get: number }>> = {
  x64: { set: 314, get: 315 },
  arm64: { set: 274, get: 275 },
};
const SCHED_OTHER = 0;
const SCHED_FLAG_RESET_ON_FORK = 1;
const attributesBytes = 48;
const sliceNs = 300_000;

/**
 * Asks for short time slices for this thread. Since Linux 6.12 it then preempts a busy thread when it wakes up, instead
 * of waiting for milliseconds. Its share of the CPU stays the same, so this needs no privilege. Older kernels ignore it,
 * and a refusal does no harm.
 *
 * sched_attr (48): size u32 | policy u32 | flags u64 | nice i32 | priority u32 | runtime u64 | deadline u64 | period u64
 */
export function preferShortSlices(): void {
  const call = calls[process.arch];
  const { pointer, view } = new MemoryBlock(0).carve(attributesBytes);
  if (!call || libc().syscall(call.get, 0, pointer, attributesBytes, 0) !== 0) return;
  if (view.getUint32(4, true) !== SCHED_OTHER) return;
  // Not for the compiler's threads, which this one starts.
  view.setUint32(8, SCHED_FLAG_RESET_ON_FORK, true);
  view.setUint32(24, sliceNs, true);
  libc().syscall(call.set, 0, pointer, 0, 0);
}

/** A thread whose nice value is this much higher gets a tenth of the CPU time when the two compete. */
const lowerByNice = 10;
const niceMax = 19;

/**
 * Lowers the priority of the process's other threads, and so of the threads and programs that they start later. Unlike raising
 * this thread's priority, that needs no privilege. Call it only in a container. The kernel divides the CPU time between
 * containers first, so the other threads then yield to this one, but not to other programs.
 */
export function lowerOtherThreads(): void {
  const nice = Math.min(getPriority() + lowerByNice, niceMax);
  for (const thread of otherThreads()) {
    try {
      setPriority(thread, nice);
    } catch {
      // The thread has ended since it was listed, or a seccomp profile forbids the call. The speaker works without it.
    }
  }
}

/** Returns the IDs of the process's other threads, or none if the container may not read them in /proc. */
function otherThreads(): number[] {
  try {
    const own = basename(readlinkSync("/proc/thread-self"));
    return readdirSync("/proc/self/task").flatMap((thread) => (thread === own ? [] : Number(thread)));
  } catch {
    return [];
  }
}

/** Returns the CPU time of this thread's own code. The kernel's is left out, because it grows when the node is short of memory. */
export function threadUserMs(): number {
  return process.threadCpuUsage().user / 1_000;
}
