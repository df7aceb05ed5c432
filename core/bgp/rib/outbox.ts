import type { Family, Prefix } from "#core/net/mod.ts";
import { Queue, type Queued } from "#core/queue/mod.ts";
import { prefixFieldLength } from "../codec/mod.ts";
import type { AttributeSet } from "./export_policy.ts";
import type { PrefixKey } from "./route.ts";

/** One prefix, with its wanted and its sent attributes. */
export interface Entry extends Queued<Entry> {
  readonly key: PrefixKey;
  readonly prefix: Prefix;
  desired: AttributeSet | undefined;
  sent: AttributeSet | undefined;
  /** Whether the entry is in the list that `takeChanged` returns next. */
  isChanged: boolean;
  /** Number of the last replace() that contained it. */
  generation: number;
}

/** Entries whose announcement or withdrawal is still to be sent, each at most once, grouped as UPDATEs carry them. */
export class RouteOutbox {
  /** In order of arrival. */
  readonly #announcements = new Map<AttributeSet, Queue<Entry>>();
  readonly withdrawals: Readonly<Record<Family, Queue<Entry>>> = { ipv4: new Queue(), ipv6: new Queue() };
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** The next attribute set to send, with its entries. */
  get ready(): { set: AttributeSet; queue: Queue<Entry> } | undefined {
    for (const [set, queue] of this.#announcements) {
      if (queue.first) return { set, queue };
      this.#announcements.delete(set);
    }
    return undefined;
  }

  announce(entry: Entry, set: AttributeSet): void {
    const queue = this.#announcements.getOrInsertComputed(set, () => new Queue());
    this.#move(entry, queue);
  }

  withdraw(entry: Entry): void {
    this.#move(entry, this.withdrawals[entry.prefix.address.family]);
  }

  remove(entry: Entry): void {
    this.#move(entry, undefined);
  }

  /** Takes as many entries off the queue as fit into the octets, at least one. */
  take(queue: Queue<Entry>, octets: number): Entry[] {
    const taken: Entry[] = [];
    let free = octets;
    for (let entry = queue.first; entry; entry = queue.first) {
      free -= prefixFieldLength(entry.prefix);
      if (free < 0 && taken.length > 0) break;
      taken.push(entry);
      this.remove(entry);
    }
    return taken;
  }

  #move(entry: Entry, queue: Queue<Entry> | undefined): void {
    if (entry.queue === queue) return;
    if (entry.queue) this.#size--;
    if (queue) this.#size++;
    if (queue) queue.push(entry);
    else Queue.remove(entry);
  }
}

export function newEntry(key: PrefixKey, prefix: Prefix): Entry {
  return {
    key,
    prefix,
    desired: undefined,
    sent: undefined,
    isChanged: false,
    generation: 0,
    queue: undefined,
    previous: undefined,
    next: undefined,
  };
}
