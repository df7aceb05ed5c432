import { networkInterfaces } from "node:os";
import { type IpAddress, parsePrefix, prefixContains } from "#core/net/mod.ts";
import type { KernelTables } from "#core/speaker/mod.ts";
import { neighbourMacs, withLastResult } from "#io/mod.ts";

/** Lets the speaker's core look up the kernel's neighbour table and the node's subnets. */
export const kernelTables: KernelTables = { neighbourMacs, isConnected };

const interfaces = withLastResult(networkInterfaces, {});

function isConnected(address: IpAddress): boolean {
  return Object.values(interfaces())
    .flatMap((addresses) => addresses ?? [])
    .some(({ cidr }) => {
      const prefix = cidr === null ? undefined : parsePrefix(cidr);
      return prefix !== undefined && prefixContains(prefix, address);
    });
}
