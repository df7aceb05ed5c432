/* Most transactions only renew a lease, or add the address of a Service. These go to the kernel as bytes, without a start of `nft`. */
import { addressToBytes, parseAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { TableTransaction } from "./difference.ts";

export interface ElementChange {
  readonly set: string;
  readonly isAdded: boolean;
  /** The elements to change. If this is undefined, all elements are deleted. */
  readonly elements?: readonly BinaryElement[];
}

export interface BinaryElement {
  readonly key: readonly number[];
  readonly timeoutMs?: number;
}

/** The most elements in one change, so that a transaction fits in the socket's buffer. */
const elementsMax = 64;

export const protocolNumbers: Readonly<Record<string, number>> = { tcp: 6, udp: 17, sctp: 132 };

/** The encoder of each type, as `nft` names it. An encoder returns undefined for a text that only `nft` can read. */
const encoders: Readonly<Record<string, (text: string) => number[] | undefined>> = {
  ipv4_addr: addressBytes,
  ipv6_addr: addressBytes,
  mark: (text) => (text === "0" ? [0, 0, 0, 0] : undefined),
  // Ours are always parts of a concatenation, which pads each to four bytes.
  inet_proto: (text) => (protocolNumbers[text] ? [protocolNumbers[text], 0, 0, 0] : undefined),
  inet_service: (text) => [Number(text) >> 8, Number(text) & 0xff, 0, 0],
};

/**
 * The transaction as binary changes, or undefined unless it changes only a few elements of sets with those types. Maps and
 * intervals are left to `nft`.
 */
export function elementChanges(
  { changes, sets }: TableTransaction,
  now: SteadyMs,
): ElementChange[] | undefined {
  const all: ElementChange[] = [];
  for (const change of changes) {
    if (change.do === "flush-set") {
      all.push({ set: change.name, isAdded: false });
      continue;
    }
    if (!("elements" in change) || change.elements.length > elementsMax) return undefined;
    const { declaration = "" } = sets.get(change.name) ?? {};
    const types = /^type ([\w .]+);( counter;| flags timeout;)?$/.exec(declaration)?.[1]?.split(" . ") ?? [];
    const elements: BinaryElement[] = [];
    for (const [text, { untilMs }] of change.elements) {
      const fields = text.split(" . ").map((field, at) => encoders[types[at] ?? ""]?.(field));
      if (!fields.every((field) => field !== undefined)) return undefined;
      // In whole seconds, as in a script.
      const timeoutMs = untilMs === undefined ? undefined : 1_000 * Math.ceil((untilMs - now) / 1_000);
      if (timeoutMs === undefined || timeoutMs > 0) elements.push({ key: fields.flat(), timeoutMs });
    }
    if (elements.length > 0) all.push({ set: change.name, isAdded: change.do === "add-elements", elements });
  }
  return all;
}

function addressBytes(text: string): number[] | undefined {
  const address = parseAddress(text);
  return address && [...addressToBytes(address)];
}
