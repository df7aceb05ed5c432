import type { Mac } from "#core/net/mod.ts";
import { readKernelFile } from "./kernel_file.ts";

/** ATF_COM of the kernel's ARP table: the MAC is known. */
const completeFlag = 0x2;

/**
 * The MACs of the IPv4 hosts that this node recently exchanged packets with, by address, from /proc/net/arp: address,
 * type, flags, MAC, mask, interface.
 */
export function neighbourMacs(read: (path: string) => string = readKernelFile): Map<string, Mac> {
  const macs = new Map<string, Mac>();
  for (const line of read("/proc/net/arp").split("\n").slice(1)) {
    const [address = "", , flags = "", mac = ""] = line.trim().split(/\s+/);
    if ((Number.parseInt(flags, 16) & completeFlag) !== 0) macs.set(address, mac);
  }
  return macs;
}
