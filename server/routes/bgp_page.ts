import type { BgpSessionRow } from "#core/cluster/mod.ts";
import type { BgpProps } from "../views/bgp.tsx";
import { byName } from "../views/parts/order.ts";
import type { ListQuery } from "../views/paths.ts";
import { pageOf } from "./query.ts";

/** The matrix shows at most 25 nodes by 32 peers. */
const nodesPerPage = 25;

/** The sessions on one page of the matrix: some of the nodes, and the peers they have. */
export function bgpPage(
  all: readonly BgpSessionRow[],
  query: ListQuery,
): Pick<BgpProps, "nodes" | "peers" | "sessions" | "query"> {
  const wanted = query.search.toLowerCase();
  const matching = all.filter(({ node, peer, address, state }) =>
    `${node} ${peer} ${address} ${state}`.toLowerCase().includes(wanted),
  );
  const nodes = pageOf([...new Set(matching.map((one) => one.node))].sort(byName), query.page, nodesPerPage);
  const shown = new Set(nodes.rows);
  const sessions = matching.filter((one) => shown.has(one.node));
  const addresses = new Map(sessions.map((one) => [one.peer, one.address]));
  const peers = [...addresses].sort(([a], [b]) => byName(a, b)).map(([name, address]) => ({ name, address }));
  return { nodes, peers, sessions, query: { search: query.search, page: nodes.page } };
}
