import { compareAddress, type IpAddress, parseAddress } from "#core/net/mod.ts";
import type { Layer2Row, Page } from "#core/report/mod.ts";
import type { AnnouncerIndex } from "./announcers.ts";
import { conflictsOf, leadersOf } from "./layer2_leaders.ts";
import { pageOf } from "./pages.ts";
import { splitKey } from "./service_name.ts";
import type { World } from "./world.ts";

interface Sources {
  world: World;
  announcers: AnnouncerIndex;
  /** Every address that a Service holds, with its pool. */
  held(): Iterable<{ address: string; pool: string }>;
}

/** If more addresses than this may have changed, the list is built again. */
const singlyMax = 500;

interface Listed {
  text: string;
  address: IpAddress;
}

function listed(text: string): Listed[] {
  const address = parseAddress(text);
  return address ? [{ text, address }] : [];
}

/** Addresses that are or should be announced on layer 2, in order. */
export class Layer2Table {
  readonly #sources: Sources;
  #sorted: Listed[] = [];
  /** Addresses that may have been added or removed since; undefined: any. */
  #touched: Set<string> | undefined;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Advertisements changed. */
  touchAll(): void {
    this.#touched = undefined;
  }

  /** These addresses are now held or announced, or no longer. */
  touch(addresses: Iterable<string>): void {
    for (const address of addresses) this.#touched?.add(address);
  }

  query({ search, page, pageSize }: { search: string; page: number; pageSize: number }): Page<Layer2Row> {
    const wanted = search.trim().toLowerCase();
    const all = this.#all();
    const found = wanted === "" ? all : all.filter(({ text }) => this.#textOf(text).includes(wanted));
    return pageOf(found, { page, pageSize }, ({ text }) => this.row(text));
  }

  row(address: string): Layer2Row {
    const { world, announcers } = this.#sources;
    const election = world.election(address);
    const conflicts = conflictsOf(address, announcers);
    return {
      address,
      services: [...world.holdersOf(address)].map(splitKey),
      leaders: leadersOf(address, announcers),
      candidates: [...(election?.ranking ?? [])],
      ...(conflicts.length > 0 && { conflicts }),
      ...(election?.note && { note: election.note }),
    };
  }

  #all(): readonly Listed[] {
    const { announcers, held } = this.#sources;
    const covered = this.#covered();
    const touched = this.#touched;
    this.#touched = new Set();
    if (touched && touched.size <= singlyMax) {
      for (const text of touched) this.#place(text, this.#isListed(text, covered));
      return this.#sorted;
    }
    const texts = new Set(announcers.layer2Addresses());
    for (const { address, pool } of held()) if (covered.has(pool)) texts.add(address);
    this.#sorted = [...texts].flatMap(listed).sort((a, b) => compareAddress(a.address, b.address));
    return this.#sorted;
  }

  /** Inserts the address in order, or removes it. */
  #place(text: string, isListed: boolean): void {
    const [one] = listed(text);
    if (!one) return;
    let [from, to] = [0, this.#sorted.length];
    while (from < to) {
      const middle = (from + to) >>> 1;
      const other = this.#sorted[middle];
      if (other && compareAddress(other.address, one.address) < 0) from = middle + 1;
      else to = middle;
    }
    const isThere = this.#sorted[from]?.text === text;
    if (isThere !== isListed) this.#sorted.splice(from, isThere ? 1 : 0, ...(isListed ? [one] : []));
  }

  /** Pools that an advertisement announces on layer 2. */
  #covered(): ReadonlySet<string> {
    return new Set(this.#sources.world.config.l2Advertisements.flatMap(({ pools }) => [...pools]));
  }

  #isListed(address: string, covered: ReadonlySet<string>): boolean {
    const { world, announcers } = this.#sources;
    if (announcers.layer2Of(address).size > 0) return true;
    return [...world.holdersOf(address)].some((service) => covered.has(world.announced(service)?.pool ?? ""));
  }

  #textOf(address: string): string {
    const { world, announcers } = this.#sources;
    const nodes = announcers.layer2Of(address).keys();
    return [address, ...world.holdersOf(address), ...nodes].join("\n").toLowerCase();
  }
}
