/*
 * Finds out whether a card that has lost its gateway still serves clients in its own subnets. Those clients need no gateway, so
 * their connections work, and a move of the addresses could only break them.
 */
import { isInNetwork, type NetworkState } from "#core/cluster/mod.ts";
import type { ClientWatch } from "#core/delivery/mod.ts";
import { parseAddress } from "#core/net/mod.ts";

export class LanClients {
  /** The cards that have served such a client since their gateway fell silent. */
  readonly #serving = new Set<string>();

  isServing(card: string | undefined): boolean {
    return card !== undefined && this.#serving.has(card);
  }

  /** Takes the end of a watch, whose subject is its card. */
  seen(card: string): void {
    this.#serving.add(card);
  }

  /** Returns the watches for the cards whose gateway is silent, as long as their addresses have not left. */
  watch(networks: readonly NetworkState[], announced: () => readonly string[]): ClientWatch[] {
    const silent = new Set(
      networks.flatMap(({ interface: card, gateway, sparedFault }) =>
        card !== undefined && (gateway === "silent" || sparedFault === "no-gateway") ? card : [],
      ),
    );
    for (const card of this.#serving) if (!silent.has(card)) this.#serving.delete(card);
    return networks.flatMap((network) => {
      const { interface: card = "", subnet, fault } = network;
      if (!silent.has(card) || this.#serving.has(card) || fault) return [];
      const addresses = announced().filter((address) => isInNetwork(network, parseAddress(address)));
      return addresses.length > 0 ? { subject: card, segment: "sent", addresses, clientsIn: subnet } : [];
    });
  }
}
