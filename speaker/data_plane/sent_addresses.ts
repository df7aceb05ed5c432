import { withoutCommonEnds } from "#core/announcement/mod.ts";

/** The last list that the worker was sent, so that one new Service does not copy thousands of addresses to it. */
export class SentAddresses<
  Item extends { readonly address: string; readonly interfaces: readonly string[] },
> {
  #sent: readonly Item[] = [];

  /** `field` is compared besides address and interfaces. */
  constructor(private readonly field: keyof Item) {}

  /** Returns the new and changed items, and the addresses that are gone. */
  replace(items: readonly Item[]): { wanted: Item[]; unwanted: string[] } {
    const { before, after } = withoutCommonEnds(this.#sent, items, (a, b) => this.#isSame(a, b));
    this.#sent = [...items];
    const left = new Map(before.map((item) => [item.address, item]));
    const wanted = after.filter((item) => !this.#isSame(left.get(item.address), item));
    for (const { address } of after) left.delete(address);
    return { wanted, unwanted: [...left.keys()] };
  }

  #isSame(before: Item | undefined, after: Item): boolean {
    return (
      before?.address === after.address &&
      before[this.field] === after[this.field] &&
      before.interfaces.length === after.interfaces.length &&
      before.interfaces.every((name, index) => name === after.interfaces[index])
    );
  }
}
