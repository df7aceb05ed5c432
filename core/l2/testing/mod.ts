import { formatAddress, parseAddress } from "#core/net/mod.ts";

export function ipv4Number(text: string): number | undefined {
  const address = parseAddress(text);
  return address?.family === "ipv4" ? Number(address.value) : undefined;
}

export function ipv4Text(key: number): string {
  return formatAddress({ family: "ipv4", value: BigInt(key) });
}
