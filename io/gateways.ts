import { addressFromBytes, formatAddress } from "#core/net/mod.ts";
import { readKernelFile } from "./kernel_file.ts";

/** RTF_GATEWAY in the kernel's text routing tables. */
const gatewayFlag = 0x2;

/**
 * Next hops of the default routes in this network namespace, of both families, sorted as text: no Service may get these
 * addresses. Empty if the kernel has no such table.
 */
export function defaultGateways(read: (path: string) => string = readKernelFile): string[] {
  return [...new Set(defaultRoutes(read).map(({ gateway }) => gateway))].sort();
}

export interface DefaultRoute {
  readonly gateway: string;
  readonly device: string;
}

export function defaultRoutes(read: (path: string) => string = readKernelFile): DefaultRoute[] {
  return [...ipv4Gateways(read("/proc/net/route")), ...ipv6Gateways(read("/proc/net/ipv6_route"))];
}

/** /proc/net/route (proc(5)): interface, destination, gateway, flags … mask; 32-bit words in host byte order. */
function ipv4Gateways(table: string): DefaultRoute[] {
  return table.split("\n").flatMap((line) => {
    const [device = "", destination, gateway = "", flags = "", , , , mask] = line.trim().split(/\s+/);
    const isDefault = destination === "00000000" && mask === "00000000";
    if (!isDefault || (Number.parseInt(flags, 16) & gatewayFlag) === 0) return [];
    return routeVia(hexBytes(gateway)?.reverse(), device);
  });
}

/** /proc/net/ipv6_route: destination, its length, source, its length, next hop, metric, counts, flags, interface. */
function ipv6Gateways(table: string): DefaultRoute[] {
  return table.split("\n").flatMap((line) => {
    const [destination, length, , , nextHop = "", , , , flags = "", device = ""] = line.trim().split(/\s+/);
    const isDefault = destination === "0".repeat(32) && length === "00";
    if (!isDefault || (Number.parseInt(flags, 16) & gatewayFlag) === 0) return [];
    return routeVia(hexBytes(nextHop), device);
  });
}

function hexBytes(text: string): Uint8Array | undefined {
  return /^([0-9a-fA-F]{2})+$/.test(text) ? Uint8Array.from(Buffer.from(text, "hex")) : undefined;
}

function routeVia(bytes: Uint8Array | undefined, device: string): DefaultRoute[] {
  const address = bytes && addressFromBytes(bytes);
  return address ? [{ gateway: formatAddress(address), device }] : [];
}
