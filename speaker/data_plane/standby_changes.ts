import type { StandbyAddress, StandbyChange } from "./protocol.ts";

/** Keeps the last standby addresses that were sent, so that one new Service does not copy thousands to the worker. */
export class StandbyChanges {
  #sent = new Map<string, StandbyAddress>();

  take(addresses: readonly StandbyAddress[]): StandbyChange {
    const before = this.#sent;
    this.#sent = new Map(addresses.map((each) => [each.address, each]));
    return {
      addresses: addresses.filter((each) => !Bun.deepEquals(before.get(each.address), each)),
      unwanted: [...before.keys()].filter((address) => !this.#sent.has(address)),
    };
  }
}
