/** Reads what `nft` and `conntrack` print. */
import * as v from "valibot";
import type { AddressTraffic } from "#core/cluster/mod.ts";
import { type AddressRule, counterSets } from "./rules.ts";

export interface FoundRules {
  /** The addresses that had traffic. */
  readonly traffic: AddressTraffic[];
  /** Without their rules for UDP and their announcer, which the speaker knows anew. */
  readonly moved: AddressRule[];
}

/** libnftables-json(5). */
const elementSchema = v.object({
  elem: v.object({
    val: v.string(),
    /** Seconds. */
    expires: v.optional(v.number(), 0),
    counter: v.optional(v.object({ packets: v.number(), bytes: v.number() })),
  }),
});
const setSchema = v.optional(v.object({ name: v.string(), elem: v.optional(v.array(v.unknown()), []) }));
const chainSchema = v.optional(v.object({ name: v.string() }));
const listingSchema = v.object({
  nftables: v.array(v.object({ set: setSchema, map: setSchema, chain: chainSchema })),
});

/** Takes the output of `nft --json list table`. Throws if it has another form. */
export function parseListing(text: string, nowMs: number): FoundRules {
  const sets = v.parse(listingSchema, JSON.parse(text)).nftables.flatMap(({ set, map }) => set ?? map ?? []);
  const itemsOf = (set: string): unknown[] => sets.find(({ name }) => name === set)?.elem ?? [];
  const elementsOf = (set: string) => v.parse(v.array(elementSchema), itemsOf(set)).map(({ elem }) => elem);
  const [received, sent, opened, passed] = counterSets.map(
    (set) =>
      new Map(elementsOf(set).flatMap(({ val, counter }) => (counter?.packets ? [[val, counter]] : []))),
  );
  const traffic = Array.from(received ?? [], ([address, { packets, bytes }]) => ({
    address,
    packetsReceived: packets,
    bytesReceived: bytes,
    packetsSent: sent?.get(address)?.packets ?? 0,
    bytesSent: sent?.get(address)?.bytes ?? 0,
    connections: opened?.get(address)?.packets ?? 0,
    packetsPassedOn: passed?.get(address)?.packets ?? 0,
  }));

  const moved = new Map<string, AddressRule>();
  const entriesOf = (map: string) => v.parse(v.array(v.tuple([elementSchema, v.string()])), itemsOf(map));
  for (const [{ elem }] of entriesOf("announcers"))
    moved.set(elem.val, { address: elem.val, receivesUntilMs: nowMs + elem.expires * 1_000 });
  for (const [{ elem }, gateway] of entriesOf("gateways")) {
    const passOn = { gateway, untilMs: nowMs + elem.expires * 1_000 };
    moved.set(elem.val, { ...moved.get(elem.val), address: elem.val, passOn });
  }
  return { traffic, moved: [...moved.values()] };
}

/** The names of the chains in the same output. */
export function parseChains(text: string): string[] {
  return v.parse(listingSchema, JSON.parse(text)).nftables.flatMap(({ chain }) => chain?.name ?? []);
}

/** Whether a line of `conntrack --dump` is an open TCP connection or a UDP flow to one of the addresses. */
export function isConnectionTo(addresses: ReadonlySet<string>, line: string): boolean {
  const [, address] = /^(?:udp .*?|tcp .*? ESTABLISHED) src=\S+ dst=(\S+)/.exec(line) ?? [];
  return address !== undefined && addresses.has(address);
}
