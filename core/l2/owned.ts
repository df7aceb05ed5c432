import { isEqual } from "#core/equal/mod.ts";
import {
  addressToBytes,
  type Family,
  formatAddress,
  type Mac,
  macToBytes,
  matchesInterface,
  parseAddress,
} from "#core/net/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import type { Ipv4Number } from "./arp.ts";
import { readU32 } from "./ethernet.ts";
import { ipv6Bytes } from "./ipv6_groups.ts";

/** An address that this node answers for, with its counters. */
export interface Owned {
  readonly family: Family;
  /** The last 32 bits: the whole IPv4 address, or the index key of an IPv6 address. */
  readonly key: number;
  /** 4 or 16 bytes, in network byte order. */
  readonly bytes: Uint8Array;
  /** As the caller wrote it. */
  readonly address: string;
  /** Exact names; empty means every usable interface. */
  interfaces: ReadonlySet<string>;
  /** If `interfaces` is empty: those that it leaves out, because they have no address. */
  spare: ReadonlySet<string>;
  /** Standing in: the MAC of the absent node, by the name of the interface that answers with it. */
  macs: ReadonlyMap<string, Uint8Array> | undefined;
  /** False while it is probed for, and after another node took it over. */
  isAnswered: boolean;
  /** When it was taken over from another node; -Infinity if it was not. */
  takenAt: SteadyMs;
  /** Requests for it on a matching interface, while it is answered. */
  requests: number;
  responses: number;
  gratuitous: number;
  gratuitousAt: WallMs | undefined;
}

/** The addresses that this node answers for. */
export class OwnedTable {
  /** All addresses, by their canonical text. */
  readonly #all = new Map<string, Owned>();
  readonly #ipv4 = new Map<Ipv4Number, Owned>();
  /** The IPv6 addresses by their last 32 bits, which rarely collide. */
  readonly #ipv6 = new Map<number, Owned[]>();

  ipv4(key: Ipv4Number): Owned | undefined {
    return this.#ipv4.get(key);
  }

  /** Looks up the 16 bytes at an offset of a frame. */
  ipv6(frame: Uint8Array, at: number): Owned | undefined {
    const alike = this.#ipv6.get(readU32(frame, at + ipv6Bytes - 4));
    if (alike) for (const owned of alike) if (sameBytes(owned.bytes, frame, at)) return owned;
    return undefined;
  }

  get size(): number {
    return this.#all.size;
  }

  find(text: string): Owned | undefined {
    const address = parseAddress(text);
    return address && this.#all.get(formatAddress(address));
  }

  /** Finds an address by its 4 or 16 bytes. */
  findBytes(bytes: Uint8Array): Owned | undefined {
    if (bytes.length === ipv6Bytes) return this.ipv6(bytes, 0);
    return bytes.length === 4 ? this.#ipv4.get(readU32(bytes, 0)) : undefined;
  }

  values(): IterableIterator<Owned> {
    return this.#all.values();
  }

  /**
   * Adds an address, answered from now on, or updates the interfaces and MACs of an existing entry. Undefined if the text is not
   * an IP address.
   */
  set(
    address: string,
    interfaces: readonly string[],
    macTexts?: Readonly<Record<string, Mac>>,
  ): { entry: Owned; what: "new" | "moved" | "same" } | undefined {
    const parsed = parseAddress(address);
    if (!parsed) return undefined;
    const canonical = formatAddress(parsed);
    const known = this.#all.get(canonical);
    const macs = macTexts && new Map(Object.entries(macTexts).map(([name, mac]) => [name, macToBytes(mac)]));
    if (known) {
      if (sameNames(known.interfaces, interfaces) && isEqual(known.macs, macs))
        return { entry: known, what: "same" };
      known.interfaces = namesOf(interfaces);
      known.macs = macs;
      return { entry: known, what: "moved" };
    }
    const bytes = addressToBytes(parsed);
    const entry: Owned = {
      family: parsed.family,
      key: readU32(bytes, bytes.length - 4),
      bytes,
      address,
      interfaces: namesOf(interfaces),
      spare: noInterfaces,
      macs,
      isAnswered: true,
      takenAt: -Infinity,
      requests: 0,
      responses: 0,
      gratuitous: 0,
      gratuitousAt: undefined,
    };
    this.#all.set(canonical, entry);
    if (entry.family === "ipv4") this.#ipv4.set(entry.key, entry);
    else this.#ipv6.getOrInsert(entry.key, []).push(entry);
    return { entry, what: "new" };
  }

  /** Returns the removed entry. */
  remove(text: string): Owned | undefined {
    const address = parseAddress(text);
    if (!address) return undefined;
    const canonical = formatAddress(address);
    const entry = this.#all.get(canonical);
    if (!entry) return undefined;
    this.#all.delete(canonical);
    const alike = this.#ipv6.get(entry.key)?.filter((each) => each !== entry) ?? [];
    if (entry.family === "ipv4") this.#ipv4.delete(entry.key);
    else if (alike.length > 0) this.#ipv6.set(entry.key, alike);
    else this.#ipv6.delete(entry.key);
    return entry;
  }
}

export function isOnInterface(owned: Owned, name: string): boolean {
  if (owned.interfaces.size === 0) return !owned.spare.has(name);
  return owned.interfaces.has(name) || matchesInterface(owned.interfaces, name);
}

/**
 * The MAC that neighbours should send the address's traffic to. The frames that say so always come from the interface's
 * own MAC: a switch would otherwise learn the absent node's on the wrong port.
 */
export function announcedMac(
  owned: Owned,
  link: { readonly name: string; readonly mac: Uint8Array },
): Uint8Array {
  return owned.macs?.get(link.name) ?? link.mac;
}

export const noInterfaces: ReadonlySet<string> = new Set();

function namesOf(interfaces: readonly string[]): ReadonlySet<string> {
  return interfaces.length === 0 ? noInterfaces : new Set(interfaces);
}

function sameBytes(address: Uint8Array, frame: Uint8Array, at: number): boolean {
  for (let i = 0; i < address.length; i++) if (address[i] !== frame[at + i]) return false;
  return true;
}

function sameNames(known: ReadonlySet<string>, wanted: readonly string[]): boolean {
  const names = new Set(wanted);
  return names.size === known.size && wanted.every((name) => known.has(name));
}
