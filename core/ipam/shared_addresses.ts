import { firstIndex } from "#core/config/mod.ts";
import { MinHeap } from "./min_heap.ts";

/** The progress of the search for one set of ports: below `frontier` only the addresses in `opened` can have room. */
interface Cursor {
  frontier: bigint;
  readonly opened: MinHeap;
}

/** The number of remembered searches; dropping one costs time, but does not change the result. */
const cursorsMax = 4096;

/**
 * The addresses of one block that are shared under one key and backend. Finds the lowest with room for a set of ports,
 * without checking those again that were full before.
 */
export class SharedAddresses {
  readonly #ascending: bigint[] = [];
  readonly #cursors = new Map<string, Cursor>();

  get isEmpty(): boolean {
    return this.#ascending.length === 0;
  }

  add(value: bigint): void {
    this.#ascending.splice(this.#firstFrom(value), 0, value);
    this.open(value);
  }

  remove(value: bigint): void {
    const at = this.#firstFrom(value);
    if (this.#ascending[at] === value) this.#ascending.splice(at, 1);
  }

  /** A holder left the address or released ports, so searches that passed it must check it again. */
  open(value: bigint): void {
    for (const cursor of this.#cursors.values()) {
      if (value < cursor.frontier) cursor.opened.add(value);
    }
  }

  /** The lowest address with room for these ports, according to `hasRoom`. */
  lowest(ports: readonly string[], hasRoom: (value: bigint) => boolean): bigint | undefined {
    const cursor = this.#cursor(ports.join());
    const opened = cursor.opened.leastThat(hasRoom);
    if (opened !== undefined) return opened;
    for (let at = this.#firstFrom(cursor.frontier); at < this.#ascending.length; at++) {
      const value = this.#ascending[at] as bigint;
      if (hasRoom(value)) return value;
      cursor.frontier = value + 1n;
    }
    return undefined;
  }

  #cursor(ports: string): Cursor {
    if (this.#cursors.size >= cursorsMax && !this.#cursors.has(ports)) this.#cursors.clear();
    return this.#cursors.getOrInsertComputed(ports, () => ({ frontier: 0n, opened: new MinHeap() }));
  }

  /** Index of the first address that is not below `value`. */
  #firstFrom(value: bigint): number {
    return firstIndex(this.#ascending, (other) => other >= value);
  }
}
