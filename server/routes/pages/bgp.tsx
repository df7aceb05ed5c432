/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import type { BgpSessionRow } from "#core/cluster/mod.ts";
import { compareNames } from "#core/cluster/mod.ts";
import { pageOf } from "#core/report/mod.ts";
import { NewObject } from "../../views/actions/object_list.tsx";
import { type BgpProps, BgpRegion } from "../../views/bgp.tsx";
import { type ListQuery, listPath, peerPath, routesPath } from "../../views/paths.ts";
import { PeerButtons, PeerGone, PeerRegion } from "../../views/peer.tsx";
import { t } from "../../views/reader.ts";
import type { ConsoleEnv } from "../context.ts";
import { findRoutes, peerSessions } from "../peer_page.ts";
import { parseListQuery, parsePast, parseRouteQuery } from "../query.ts";
import { setCanonicalUrl, showRegion } from "../show.tsx";

/** The matrix shows at most 25 nodes by 32 peers. */
const nodesPerPage = 25;

export function bgpPages(): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/bgp", (c) => {
    const { port } = c.var;
    const found = matrixOf(port.sessions(), parseListQuery(c.req.query()));
    setCanonicalUrl(c, listPath("/bgp", found.query));
    const props = { ...found };
    return showRegion(c, <BgpRegion {...props} />, {
      title: t("nav.bgp"),
      section: "bgp",
      apiPath: "/api/v1/bgp",
      buttons: <NewObject kind="BGPPeer" />,
    });
  });

  app.get("/bgp/:peer", (c) => {
    const { port } = c.var;
    const peer = c.req.param("peer");
    const { hours } = parsePast(c.req.query());
    const sessions = peerSessions(port, peer, hours);
    const crumbs = <a href="/bgp">{t("nav.bgp")}</a>;
    const view = { title: peer, section: "bgp", crumbs } as const;
    if (sessions.length === 0) return showRegion(c, <PeerGone peer={peer} />, { ...view, status: 404 });
    const requested = parseRouteQuery(c.req.query());
    const routes = findRoutes(port, { ...requested, peer });
    const query = { ...requested, hours, page: routes.page };
    setCanonicalUrl(c, peerPath(peer, query));
    const props = { peer, sessions, routes, accepted: port.acceptedRoutes?.(peer), query };
    return showRegion(c, <PeerRegion {...props} />, {
      ...view,
      apiPath: `/api/v1${routesPath(peer, query)}`,
      buttons: <PeerButtons peer={peer} />,
    });
  });
  return app;
}

/** The sessions on one page of the matrix: some of the nodes, and the peers they have. */
function matrixOf(
  all: readonly BgpSessionRow[],
  query: ListQuery,
): Pick<BgpProps, "nodes" | "peers" | "sessions" | "query"> {
  const wanted = query.search.toLowerCase();
  const matching = all.filter(({ node, peer, address, state }) =>
    `${node} ${peer} ${address} ${state}`.toLowerCase().includes(wanted),
  );
  const names = [...new Set(matching.map((one) => one.node))].sort(compareNames);
  const nodes = pageOf(names, { page: query.page, pageSize: nodesPerPage }, (name) => name);
  const shown = new Set(nodes.rows);
  const sessions = matching.filter((one) => shown.has(one.node));
  const addresses = new Map(sessions.map((one) => [one.peer, one.address]));
  const peers = [...addresses]
    .sort(([a], [b]) => compareNames(a, b))
    .map(([name, address]) => ({ name, address }));
  return { nodes, peers, sessions, query: { search: query.search, page: nodes.page } };
}
