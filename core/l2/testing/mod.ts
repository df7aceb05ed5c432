import { formatAddress, parseAddress } from "#core/net/mod.ts";

export function ipv4Number(text: string): number | undefined {
  const address = parseAddress(text);
  return address?.family === "ipv4" ? Number(address.value) : undefined;
}

export function ipv4Text(key: number): string {
  return formatAddress({ family: "ipv4", value: BigInt(key) });
}

/** MetalLB's `metallb-excludel2` default: interfaces of pods, containers and kube-proxy. */
export const defaultExcludedInterfaces: readonly string[] = [
  "^docker.*",
  "^cbr.*",
  "^dummy.*",
  "^virbr.*",
  "^lxcbr.*",
  "^veth.*",
  "^lo$",
  "^cali.*",
  "^tunl.*",
  "^flannel.*",
  "^kube-ipvs.*",
  "^cni.*",
  "^nodelocaldns.*",
  "^lxc.*",
];
