import { type AddressFamily, sameFamily } from "../codec/mod.ts";
import { type EncodedUpdate, refreshMark } from "./packing.ts";

export interface Refresh {
  readonly family: AddressFamily;
  /** Whether the answer has begin and end markers (RFC 7313 §4). */
  readonly isFramed: boolean;
  hasBegun: boolean;
  /** The peer asked again after the answer had begun. */
  again?: { readonly isFramed: boolean };
}

/**
 * The ROUTE-REFRESH requests that are being answered, at most one for each family. A request has 23 octets and its
 * answer is the whole table, so all requests that arrive during one answer share the next.
 */
export class Refreshes {
  readonly #open: Refresh[] = [];

  /** True if this starts an answer: the caller queues the routes. */
  request(family: AddressFamily, isFramed: boolean): boolean {
    const open = this.#open.find((each) => sameFamily(each.family, family));
    if (!open) this.#open.push({ family, isFramed, hasBegun: false });
    else if (open.hasBegun) open.again = { isFramed };
    return !open;
  }

  /** Call it before routes are sent; returns a marker that has to precede them. */
  begin(): EncodedUpdate | undefined {
    for (const refresh of this.#open) {
      if (refresh.hasBegun) continue;
      refresh.hasBegun = true;
      if (refresh.isFramed) return refreshMark(refresh.family, "begin");
    }
    return undefined;
  }

  /** Call it when all routes were sent; removes and returns the oldest request. */
  end(): Refresh | undefined {
    return this.#open.shift();
  }
}
