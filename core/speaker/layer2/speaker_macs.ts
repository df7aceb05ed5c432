import { isEqual } from "#core/equal/mod.ts";
import { failedSpeakerAnswersMs, type SteadyMs } from "#core/time/mod.ts";

/**
 * Tracks the MAC addresses of the other speakers. Their ARP and NDP frames are not reported as address conflicts,
 * because two speakers may answer for a moment during a move. A speaker that counts as failed but keeps answering is
 * treated like any other host. Each method that returns a boolean says whether the result of {@link excused} has
 * changed.
 */
export class SpeakerMacs {
  readonly #macs = new Map<string, readonly string[]>();
  /** For each failed speaker and address, when it first claimed the address. */
  readonly #claims = new Map<string, Map<string, SteadyMs>>();
  /** The failed speakers that have kept answering for too long. */
  readonly #rivals = new Set<string>();

  /** Returns the MAC addresses whose frames are not conflicts. */
  excused(): Set<string> {
    return new Set(this.#macs.entries().flatMap(([node, macs]) => (this.#rivals.has(node) ? [] : macs)));
  }

  set(node: string, macs: readonly string[]): boolean {
    if (isEqual(macs, this.#macs.get(node) ?? [])) return false;
    this.#macs.set(node, macs);
    return true;
  }

  /** Records that the MAC address has claimed an IP address that this node announces. */
  claimed(mac: string, address: string, isAlive: (node: string) => boolean, now: SteadyMs): boolean {
    const [node] = this.#macs.entries().find(([, macs]) => macs.includes(mac)) ?? [];
    if (node === undefined || isAlive(node) || this.#rivals.has(node)) return false;
    if (now < this.#claims.getOrInsert(node, new Map()).getOrInsert(address, now) + failedSpeakerAnswersMs)
      return false;
    this.#rivals.add(node);
    return true;
  }

  /** Forgets the nodes that have left the cluster, which are now hosts like any other. */
  keepOnly(exists: (node: string) => boolean): boolean {
    const gone = [...this.#macs.keys()].filter((node) => !exists(node));
    for (const node of gone) for (const known of [this.#macs, this.#claims, this.#rivals]) known.delete(node);
    return gone.length > 0;
  }

  /** Forgets the claims of the speakers that are alive again. */
  excuseLiving(isAlive: (node: string) => boolean): boolean {
    const before = this.#rivals.size;
    for (const node of this.#claims.keys()) {
      if (!isAlive(node)) continue;
      this.#claims.delete(node);
      this.#rivals.delete(node);
    }
    return this.#rivals.size < before;
  }
}
