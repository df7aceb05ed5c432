import { type AddressRange, parseAddress, parseMac, rangeContains } from "#core/net/mod.ts";
import { grouped, searchedText } from "#core/report/mod.ts";
import { isPoolFound, overlaps, rangeOf } from "./pool_search.ts";
import type { ConsolePort } from "./ports.ts";
import {
  historyPath,
  listPath,
  peerPath,
  poolPath,
  servicePath,
  serviceQueryDefault,
  speakerPath,
} from "./views/paths.ts";

/** One result of a search. */
export interface Found {
  kind: "address" | "free" | "heldBack" | "service" | "pool" | "node" | "peer" | "host" | "history" | "more";
  name: string;
  /** Its address, pool or state, to distinguish results with the same name. */
  more?: string;
  href: string;
  /** The name or address is exactly the text typed. */
  isExact: boolean;
}

interface Wanted {
  /** In lower case, and an address or a MAC in its usual form. */
  text: string;
  /** If the text is an address, a prefix or a range. */
  range?: AddressRange;
  isMac: boolean;
}

/** Results per kind; a link leads to the full list. */
const eachMax = 6;

const inList = (path: string) => (search: string) => listPath(path, { search });

/** Each kind of result, with the page that has all of them. */
const sources: [(wanted: Wanted, port: ConsolePort) => Found[], (text: string) => string][] = [
  [addresses, inList("/pools")],
  [services, inList("/services")],
  [pools, inList("/pools")],
  [nodes, inList("/speakers")],
  [peers, inList("/bgp")],
  [macs, () => "/speakers"],
];

/** Finds names, addresses, prefixes, AS numbers and MACs: exact matches first, then the rest by kind. */
export function find(typed: string, port: ConsolePort): Found[] {
  const searched = searchedText(typed);
  if (searched === "") return [];
  const mac = parseMac(searched.replaceAll("-", ":"));
  const text = mac ?? searched;
  const wanted = { text, range: rangeOf(text), isMac: mac !== undefined };
  const found = sources.flatMap(([source, listOf]) => {
    const all = source(wanted, port);
    if (all.length <= eachMax) return all;
    return [...all.slice(0, eachMax), result("more", text, undefined, listOf(text), false)];
  });
  return grouped(found, ({ href }) => href)
    .map(([first]) => first)
    .sort((a, b) => Number(b.isExact) - Number(a.isExact));
}

function result(
  kind: Found["kind"],
  name: string,
  more: string | undefined,
  href: string,
  isExact = true,
): Found {
  return { kind, name, more, href, isExact };
}

function isIn(range: AddressRange | undefined, text: string): boolean {
  const address = range && parseAddress(text);
  return address !== undefined && range !== undefined && rangeContains(range, address);
}

/** The addresses in use within a prefix. A single address is also found if it is free. */
function addresses({ text, range }: Wanted, port: ConsolePort): Found[] {
  const isSingle = parseAddress(text) !== undefined;
  const matching = port.pools().filter((pool) => overlaps(pool, range));
  return matching.slice(0, eachMax + 1).flatMap(({ name: pool }): Found[] => {
    const { holders = [], cells = [] } = port.pool(pool) ?? {};
    const held = holders
      .values()
      .filter(({ address }) => isIn(range, address))
      .take(eachMax + 1)
      .toArray();
    if (held.length > 0 || !isSingle)
      return held.flatMap(({ address, services: all }) =>
        all.map(({ namespace, name }) =>
          result("address", address, `${namespace}/${name}`, servicePath(namespace, name), isSingle),
        ),
      );
    const cell = cells.find(({ first, last }) => isIn(rangeOf(`${first}-${last}`), text));
    const isFree = cell && (cell.state === "free" || cell.size !== "1");
    return [result(isFree ? "free" : "heldBack", text, pool, poolPath(pool), false)];
  });
}

function services({ text }: Wanted, port: ConsolePort): Found[] {
  const { rows } = port.services({ ...serviceQueryDefault, search: text, pageSize: eachMax + 1 });
  return rows.map(({ namespace, name, addresses: own }) => {
    const fullName = `${namespace}/${name}`;
    const href = servicePath(namespace, name);
    if (own.includes(text)) return result("address", text, fullName, href);
    return result("service", fullName, own.join(", ") || undefined, href, name === text || fullName === text);
  });
}

function pools({ text }: Wanted, port: ConsolePort): Found[] {
  return port
    .pools()
    .filter((pool) => isPoolFound(pool, text))
    .map(({ name, ranges }) =>
      result("pool", name, ranges.slice(0, 2).join(", "), poolPath(name), name === text),
    );
}

function nodes({ text, range }: Wanted, port: ConsolePort): Found[] {
  return port
    .speakers()
    .filter(({ node, address }) => `${node} ${address}`.includes(text) || isIn(range, address))
    .map(({ node, address }) =>
      result("node", node, address, speakerPath(node), node === text || address === text),
    );
}

/** An AS number may be written as `64501`, `AS64501` or `AS 64501`. */
function peers({ text, range }: Wanted, port: ConsolePort): Found[] {
  const number = Number(/^(?:as ?)?(\d+)$/.exec(text)?.[1]);
  const matching = port
    .sessions()
    .filter(
      ({ peer, address, myASN, peerASN }) =>
        `${peer} ${address}`.includes(text) || isIn(range, address) || number === myASN || number === peerASN,
    );
  const byPeer = new Map(matching.map((session) => [session.peer, session]));
  return Array.from(byPeer.values(), ({ peer, address, peerASN }) => {
    const more = peerASN === undefined ? address : `${address}, AS ${peerASN}`;
    return result("peer", peer, more, peerPath(peer), peer === text || address === text);
  });
}

/** Interfaces of nodes, other hosts that use one of our addresses, and the DHCP clients of Services. */
function macs({ text, isMac }: Wanted, port: ConsolePort): Found[] {
  if (!isMac) return [];
  const ofNodes = port.speakers().flatMap(({ node }): Found[] => {
    const { interfaces = [], conflicts = [] } = port.speaker?.(node) ?? {};
    return [
      ...interfaces
        .filter(({ mac }) => mac === text)
        .map(({ name }) => result("node", node, name, speakerPath(node))),
      ...conflicts
        .filter(({ mac }) => mac === text)
        .map(({ address }) => result("host", text, address, listPath("/layer2", { search: address }))),
    ];
  });
  const clients = port
    .pools()
    .flatMap(({ name, dhcpInterface }) => (dhcpInterface && port.pool(name)?.policies?.dhcp?.clients) || [])
    .filter(({ mac }) => mac === text)
    .map(({ namespace, name }) =>
      result("service", `${namespace}/${name}`, text, servicePath(namespace, name)),
    );
  return [...ofNodes, ...clients];
}

/** Leads to the history, which also has objects that are gone. */
export function inHistory(typed: string): Found {
  const text = searchedText(typed);
  return { kind: "history", name: text, href: historyPath({ search: text }), isExact: false };
}
