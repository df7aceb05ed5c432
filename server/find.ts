import type { ConsolePort } from "./ports.ts";
import { historyPath, peerPath, poolPath, servicePath, speakerPath } from "./views/paths.ts";

/** One result of a search. */
export interface Found {
  kind: "address" | "service" | "pool" | "node" | "peer" | "history";
  name: string;
  /** Its address, pool or state, to distinguish results with the same name. */
  more?: string;
  href: string;
  /** The name or address is exactly the text typed. */
  isExact: boolean;
}

/** Results per kind; a link leads to the full list. */
const eachMax = 6;

/** Everything whose name contains the text: exact matches first, beginning with addresses, then the rest by kind. */
export function find(text: string, port: ConsolePort): Found[] {
  const wanted = text.trim().toLowerCase();
  if (wanted === "") return [];
  const found = [
    ...services(wanted, port),
    ...pools(wanted, port),
    ...nodes(wanted, port),
    ...peers(wanted, port),
  ];
  const weight = ({ kind, isExact }: Found) => (isExact ? (kind === "address" ? 0 : 1) : 2);
  return found.toSorted((a, b) => weight(a) - weight(b));
}

function services(wanted: string, port: ConsolePort): Found[] {
  const query = { sort: "name", descending: false, state: "all", page: 1 } as const;
  const { rows } = port.services({ ...query, search: wanted, pageSize: eachMax });
  return rows.map(({ namespace, name, addresses }) => {
    const isAddress = addresses.includes(wanted);
    const fullName = `${namespace}/${name}`;
    return {
      kind: isAddress ? "address" : "service",
      name: isAddress ? wanted : fullName,
      ...(isAddress ? { more: fullName } : addresses.length > 0 && { more: addresses.join(", ") }),
      href: servicePath(namespace, name),
      isExact: isAddress || name.toLowerCase() === wanted || fullName.toLowerCase() === wanted,
    };
  });
}

function pools(wanted: string, port: ConsolePort): Found[] {
  return port
    .pools()
    .filter(({ name, ranges }) => `${name} ${ranges.join(" ")}`.toLowerCase().includes(wanted))
    .slice(0, eachMax)
    .map(({ name, ranges }) => ({
      kind: "pool",
      name,
      more: ranges.slice(0, 2).join(", "),
      href: poolPath(name),
      isExact: name.toLowerCase() === wanted,
    }));
}

function nodes(wanted: string, port: ConsolePort): Found[] {
  return port
    .speakers()
    .filter(({ node, address }) => `${node} ${address}`.toLowerCase().includes(wanted))
    .slice(0, eachMax)
    .map(({ node, address }) => ({
      kind: "node",
      name: node,
      more: address,
      href: speakerPath(node),
      isExact: node.toLowerCase() === wanted || address === wanted,
    }));
}

function peers(wanted: string, port: ConsolePort): Found[] {
  const byName = new Map(port.sessions().map(({ peer, address }) => [peer, address]));
  return [...byName]
    .filter(([peer, address]) => `${peer} ${address}`.toLowerCase().includes(wanted))
    .slice(0, eachMax)
    .map(([peer, address]) => ({
      kind: "peer",
      name: peer,
      more: address,
      href: peerPath(peer),
      isExact: peer.toLowerCase() === wanted || address === wanted,
    }));
}

/** Leads to the history, which also has objects that are gone. */
export function inHistory(text: string): Found {
  return { kind: "history", name: text, href: historyPath({ search: text }), isExact: false };
}
