/**
 * Addresses, prefixes, ranges and MACs as values.
 *
 * ```ts
 * const prefix = parsePrefix("192.168.10.100/24"); // 192.168.10.0/24
 * formatRange(prefixToRange(prefix)); // "192.168.10.0/24"
 * ```
 */
export * from "./address.ts";
export {
  addressToBytes,
  type Family,
  familyNames,
  type IpAddress,
  parseAddress,
  sameAddress,
} from "./address.ts";
export * from "./host_port.ts";
export { hostPort } from "./host_port.ts";
export * from "./interface_pattern.ts";
export * from "./mac.ts";
export { broadcastMac } from "./mac.ts";
export * from "./odd_character.ts";
export * from "./prefix.ts";
export { formatPrefix } from "./prefix.ts";
export * from "./range.ts";
