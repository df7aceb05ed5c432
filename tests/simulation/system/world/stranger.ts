import type { Host } from "../os/lan.ts";

/** A host that is no node and has addresses of a pool, like a printer. It answers ARP and NDP for them. */
export class Stranger {
  readonly addresses: Set<string>;

  constructor(
    readonly host: Host,
    addresses: readonly string[],
  ) {
    this.addresses = new Set(addresses);
    for (const address of addresses) host.eth0.owned.set(address, []);
  }

  giveUp(address: string): void {
    this.addresses.delete(address);
    this.host.eth0.owned.remove(address);
  }
}
