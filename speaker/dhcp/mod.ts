/** Runs the DHCP clients of pools with `metallb.io/dhcp`, on the node that is elected for the pool. */
export { DhcpPools } from "./pools.ts";
