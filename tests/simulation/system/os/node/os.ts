import { currentProcess } from "../process.ts";

export * from "node:os";

export function networkInterfaces(): Record<string, { address: string; cidr: string }[]> {
  const { address } = currentProcess().host;
  return { eth0: [{ address, cidr: `${address}/16` }] };
}
