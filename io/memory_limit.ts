import type { Clock } from "#clock/mod.ts";
import { limitsReadEveryMs, readCgroup } from "./cgroup.ts";

/**
 * The shares of the limit at which the warning begins and ends. They differ, so that garbage collections do not turn the
 * warning on and off.
 */
const shares = { full: 0.9, free: 0.8 } as const;
/** The container's own cgroup, in version 2 and 1. Cached files do not count, because the kernel can drop them. */
const versions = [
  { limit: "memory.max", stat: "memory.stat", used: /^anon (\d+)/m },
  { limit: "memory/memory.limit_in_bytes", stat: "memory/memory.stat", used: /^rss (\d+)/m },
] as const;

/** Tells when the container has nearly reached its limit, and when that is over. */
export function watchMemoryLimit(
  { clock, signal }: { clock: Pick<Clock, "after">; signal: AbortSignal },
  changed: (isFull: boolean) => void,
  read: (file: string) => string = readCgroup,
): void {
  const version = versions.find(({ limit }) => read(limit) !== "");
  if (!version) return;
  let wasFull = false;
  const check = (): void => {
    // Without a limit, the file has "max" or nearly 2^63.
    const limitBytes = Number(read(version.limit)) || Infinity;
    const share = Number(version.used.exec(read(version.stat))?.[1]) / limitBytes;
    const isFull = share >= (wasFull ? shares.free : shares.full);
    if (isFull !== wasFull) changed(isFull);
    wasFull = isFull;
    cancel = clock.after(limitsReadEveryMs, check);
  };
  let cancel = clock.after(limitsReadEveryMs, check);
  signal.addEventListener("abort", () => cancel());
}
