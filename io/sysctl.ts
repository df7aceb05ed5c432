import type { Family } from "#core/net/mod.ts";
import { readKernelFile } from "./kernel_file.ts";

/** The value that applies to an interface: the higher one of `all` and its own. */
export function ipv4Setting(name: string, setting: "rp_filter" | "arp_ignore"): number {
  return Math.max(
    ...["all", name].map((each) => Number(readKernelFile(`/proc/sys/net/ipv4/conf/${each}/${setting}`))),
  );
}

/** Returns the interfaces whose `rp_filter` is strict. The value 2 means loose. */
export function strictInterfaces(names: readonly string[]): string[] {
  return names.filter((name) => ipv4Setting(name, "rp_filter") === 1);
}

/** The interfaces besides these whose `rp_filter` is strict or loose. */
export function filteringInterfacesBesides(names: ReadonlySet<string>): string[] {
  return Array.from(
    readKernelFile("/proc/net/dev").matchAll(/^ *([^\s:]+):/gm),
    ([, name = ""]) => name,
  ).filter((name) => !names.has(name) && ipv4Setting(name, "rp_filter") > 0);
}

/** True if the kernel forwards packets that arrive on the interface for other hosts (net.ipv4.conf.*.forwarding). */
export function isForwarding(family: Family, interfaceName: string): boolean {
  return Number(readKernelFile(`/proc/sys/net/${family}/conf/${interfaceName}/forwarding`)) !== 0;
}

/** Whether br_netfilter passes the frames of every Linux bridge through the IP family's netfilter hooks. */
export function filtersBridgedFrames(family: Family): boolean {
  return (
    Number(
      readKernelFile(`/proc/sys/net/bridge/bridge-nf-call-${family === "ipv4" ? "ip" : "ip6"}tables`),
    ) === 1
  );
}
