/*
 * Finds hosts that answer ARP or NDP for a Service's address and broadcast nothing, such as a printer with a DHCP lease.
 *
 * The announcing node never sees such a host, because an answer goes only to the node that has asked. In the delivery check
 * (link_attempt.ts), that is the checking node. Its request ends with the announcing node's answer, which may come first. The
 * checking node therefore listens for a while longer, and tells the announcing node who else has answered.
 *
 * A host counts only if the announcing node has answered too. If its answer is the only one, the host may be a Wi-Fi bridge or a
 * switch that answers in the node's place, and forwards the packets.
 */
import type { Mac } from "#core/net/mod.ts";
import type { Destination } from "./types.ts";

/** How long the checking node listens after its first request. A Wi-Fi device that saves power needs several 100 ms to answer. */
export const otherHostsWithinMs = 1_000;
/** The limit of hosts that are reported for one request. */
const otherHostsMax = 4;

/** The hosts that have answered one request besides the announcing node. */
export interface OtherHosts {
  readonly address: string;
  readonly macs: readonly Mac[];
}

/** Collects the answers to one request. Each method returns what the announcing node should be told, if anything. */
export class OtherHostWatch {
  readonly #macs: Mac[] = [];
  #hasNodeAnswered = false;

  constructor(private readonly destination: Destination) {}

  answered(mac: Mac): OtherHosts | undefined {
    const { address, macs: ofNode } = this.destination;
    const isNode = ofNode.includes(mac);
    const isNews = isNode
      ? !this.#hasNodeAnswered
      : !this.#macs.includes(mac) && this.#macs.length < otherHostsMax;
    if (!isNews) return undefined;
    if (isNode) this.#hasNodeAnswered = true;
    else this.#macs.push(mac);
    return this.#hasNodeAnswered && this.#macs.length > 0 ? { address, macs: [...this.#macs] } : undefined;
  }

  /** Only a node that knows of a conflict needs to hear that no other host has answered. */
  ended(): OtherHosts | undefined {
    const { address, hasConflict } = this.destination;
    return hasConflict && this.#hasNodeAnswered && this.#macs.length === 0
      ? { address, macs: [] }
      : undefined;
  }
}
