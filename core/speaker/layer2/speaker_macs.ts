import { isEqual } from "#core/equal/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

/** Longer than a node needs to give way, or to be in the ring again. */
const patienceMs = 20_000;

/**
 * The MACs whose frames are no conflict: two speakers may answer for a moment. A speaker that counts as failed and keeps
 * answering is like any other host. Each method returns whether {@link excused} has changed.
 */
export class SpeakerMacs {
  readonly #macs = new Map<string, readonly string[]>();
  /** By failed speaker and address: its first claim. */
  readonly #claims = new Map<string, Map<string, SteadyMs>>();
  readonly #rivals = new Set<string>();

  excused(): Set<string> {
    return new Set(this.#macs.entries().flatMap(([node, macs]) => (this.#rivals.has(node) ? [] : macs)));
  }

  set(node: string, macs: readonly string[]): boolean {
    if (isEqual(macs, this.#macs.get(node) ?? [])) return false;
    this.#macs.set(node, macs);
    return true;
  }

  /** The MAC has claimed an address that this node announces. */
  claimed(mac: string, address: string, isAlive: (node: string) => boolean, now: SteadyMs): boolean {
    const [node] = this.#macs.entries().find(([, macs]) => macs.includes(mac)) ?? [];
    if (node === undefined || isAlive(node) || this.#rivals.has(node)) return false;
    if (now < this.#claims.getOrInsert(node, new Map()).getOrInsert(address, now) + patienceMs) return false;
    this.#rivals.add(node);
    return true;
  }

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
