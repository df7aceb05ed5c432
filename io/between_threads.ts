/* The system calls that two threads need to write to one TCP connection. */
import { check, libc } from "./libc.ts";
import { MemoryBlock } from "./memory.ts";

const F_DUPFD_CLOEXEC = 1_030;
const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;
const CLOCK_MONOTONIC = 1;

/** struct timespec (16): seconds i64 | nanoseconds i64 */
const timespec = new MemoryBlock(0).carve(16);

/** Returns a second descriptor for the same socket, or undefined if the process has no descriptor left. */
export function duplicateSocket(fd: number): number | undefined {
  const duplicate = libc().fcntl(fd, F_DUPFD_CLOEXEC, 0);
  return duplicate === -1 ? undefined : duplicate;
}

export function closeDuplicate(fd: number): void {
  libc().close(fd);
}

/** Returns how many bytes the kernel has taken. That is 0 if its buffer is full, or if the connection has ended. */
export function sendWithoutWaiting(fd: number, bytes: Uint8Array): number {
  const region = new MemoryBlock(bytes.length).carve(bytes.length);
  region.bytes.set(bytes);
  return Math.max(0, libc().send(fd, region.pointer, region.bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL));
}

/**
 * Returns the kernel's monotonic time in whole milliseconds. Unlike `Clock.steady`, it is the same in all threads even if the
 * wall clock was set between their starts.
 */
export function monotonicMs(): number {
  check(libc().clock_gettime(CLOCK_MONOTONIC, timespec.pointer), "read the time", "clock_gettime");
  const { view } = timespec;
  return view.getUint32(0, true) * 1_000 + Math.floor(view.getUint32(8, true) / 1e6);
}
