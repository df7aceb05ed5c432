import { currentProcess } from "../process.ts";

export * from "node:os";

export function networkInterfaces(): Record<string, { address: string; cidr: string }[]> {
  return Object.fromEntries(
    currentProcess().host.cards.map(({ name, plug }) => [
      name,
      [{ address: plug.ipv4, cidr: `${plug.ipv4}/${plug.prefixLength}` }],
    ]),
  );
}

/** A simulated Pod has no kubeconfig, even if the machine has one. */
export function homedir(): string {
  return "/nonexistent";
}
