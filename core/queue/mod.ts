/** The links of an item, which only {@link Queue} writes. An item is in at most one queue. */
export interface Queued<Item extends Queued<Item>> {
  queue: Queue<Item> | undefined;
  previous: Item | undefined;
  next: Item | undefined;
}

/**
 * A first-in, first-out queue from which any item can be removed: an intrusive doubly linked list. A `Set` keeps the
 * order too, but it hashes each item, and finds its first one by walking past all that were deleted.
 */
export class Queue<Item extends Queued<Item>> {
  #first: Item | undefined;
  #last: Item | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get first(): Item | undefined {
    return this.#first;
  }

  /** Moves the item to the end, from whichever queue it is in. */
  push(item: Item): void {
    Queue.remove(item);
    item.queue = this;
    item.previous = this.#last;
    if (this.#last) this.#last.next = item;
    else this.#first = item;
    this.#last = item;
    this.#size++;
  }

  /** Takes the item out of its queue, if it is in one. */
  static remove<Item extends Queued<Item>>(item: Item): void {
    const { queue, previous, next } = item;
    if (!queue) return;
    if (previous) previous.next = next;
    else queue.#first = next;
    if (next) next.previous = previous;
    else queue.#last = previous;
    queue.#size--;
    item.queue = undefined;
    item.previous = undefined;
    item.next = undefined;
  }
}
