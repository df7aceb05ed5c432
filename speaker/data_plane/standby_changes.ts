import type { StandbyAddress, StandbyChange } from "./protocol.ts";
import { SentAddresses } from "./sent_addresses.ts";

/** Turns each list of standby addresses into its difference to the last one. */
export class StandbyChanges {
  readonly #sent = new SentAddresses<StandbyAddress>("behind");

  take(addresses: readonly StandbyAddress[]): StandbyChange {
    const { wanted, unwanted } = this.#sent.replace(addresses);
    return { addresses: wanted, unwanted };
  }
}
