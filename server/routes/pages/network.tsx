/** @jsxImportSource hono/jsx */

import { Hono } from "hono";
import { type BgpSessionRow, compareNames } from "#core/cluster/mod.ts";
import { pageOf } from "#core/report/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { NewObject } from "../../views/actions/object_list.tsx";
import { type BgpMatrix, BgpRegion } from "../../views/bgp.tsx";
import { Layer2Region } from "../../views/layer2.tsx";
import {
  historyPath,
  type ListQuery,
  listPath,
  pageSizeDefault,
  peerPath,
  routesPath,
  speakerPath,
} from "../../views/paths.ts";
import { IdlePeerRegion, PeerRegion } from "../../views/peer.tsx";
import { t } from "../../views/reader.ts";
import { SpeakerRegion } from "../../views/speaker.tsx";
import { SpeakersRegion } from "../../views/speakers.tsx";
import type { ConsoleEnv, PageContext } from "../context.ts";
import { findSessions, findSpeakers, isFound } from "../network_lists.ts";
import { findRoutes, peerSessions } from "../peer_page.ts";
import { listSchema, parseQuery, pastSchema, routeSchema } from "../query.ts";
import { detailOf, problemsAbout, showGone, showList, showRegion } from "../show.tsx";
import { latest } from "./past.tsx";

export const networkPages = new Hono<ConsoleEnv>();

networkPages.get("/layer2", (c) => {
  const { port } = c.var;
  const { search, page } = parseQuery(listSchema, c.req.query());
  const rows = port.layer2({ search, page, pageSize: pageSizeDefault });
  const query = { search, page: rows.page };
  const alarms = port
    .overview()
    .problems.filter(({ kind }) => ["address-conflict", "no-announcer", "ring-blocked"].includes(kind));
  return showList(c, "layer2", listPath("/layer2", query), <Layer2Region {...{ rows, alarms, query }} />, {
    buttons: (
      <a class="button" href={historyPath({ group: "moved" })}>
        {t("layer2.moves")}
      </a>
    ),
  });
});

/** The matrix shows at most 25 nodes by 32 peers. */
const nodesPerPage = 25;

networkPages.get("/bgp", (c) => {
  const { port } = c.var;
  const query = parseQuery(listSchema, c.req.query());
  const found = matrixOf(findSessions(port, query), query);
  const idlePeers = peersWithoutSessions(c).filter((name) => isFound(query.search, [name]));
  const shown = new Set([...found.peers.map(({ name }) => name), ...idlePeers]);
  const problems = port
    .overview()
    .problems.filter(
      ({ about, severity }) => about?.kind === "BGPPeer" && shown.has(about.name) && severity !== "info",
    );
  return showList(
    c,
    "bgp",
    listPath("/bgp", found.query),
    <BgpRegion {...found} {...{ idlePeers, problems }} />,
    {
      apiPath: `/api/v1${listPath("/bgp", { search: query.search })}`,
      buttons: <NewObject kind="BGPPeer" />,
    },
  );
});

networkPages.get("/bgp/:peer", (c) => {
  const { port } = c.var;
  const peer = c.req.param("peer");
  const { hours } = parseQuery(pastSchema, c.req.query());
  const sessions = peerSessions(port, peer, hours);
  const crumbs = <a href="/bgp">{t("nav.bgp")}</a>;
  const view = { title: peer, section: "bgp", crumbs } as const;
  const problems = problemsAbout(port, "BGPPeer", peer);
  if (peersWithoutSessions(c).includes(peer))
    return showRegion(c, <IdlePeerRegion {...{ peer, problems }} />, { ...view, heading: null });
  if (sessions.length === 0)
    return showGone(c, view, "peer", ["bgp"], {
      title: t("peer.gone", { name: peer }),
      command: shell`kubectl -n ${c.var.features.installation.namespace} get bgppeers.metallb.io`,
    });
  const requested = parseQuery(routeSchema, c.req.query());
  const routes = findRoutes(port, { ...requested, peer });
  const query = { ...requested, hours, page: routes.page };
  const props = { peer, sessions, routes, problems, accepted: port.acceptedRoutes?.(peer), query };
  return showList(c, "bgp", peerPath(peer, query), <PeerRegion {...props} />, {
    ...view,
    apiPath: `/api/v1${routesPath(peer, query)}`,
    heading: null,
  });
});

/** Such a BGPPeer selects no node, or was rejected. */
function peersWithoutSessions(c: PageContext): string[] {
  const withSessions = new Set(c.var.port.sessions().map(({ peer }) => peer));
  return c.var.features.actions
    .objects()
    .flatMap(({ kind, name }) => (kind === "BGPPeer" && !withSessions.has(name) ? name : []))
    .sort(compareNames);
}

/** The sessions on one page of the matrix: some of the nodes, and the peers they have. */
function matrixOf(matching: readonly BgpSessionRow[], query: ListQuery): BgpMatrix {
  const names = [...new Set(matching.map((one) => one.node))].sort(compareNames);
  const nodes = pageOf(names, { page: query.page, pageSize: nodesPerPage });
  const shown = new Set(nodes.rows);
  const sessions = matching.filter((one) => shown.has(one.node));
  const addresses = new Map(sessions.map((one) => [one.peer, one.address]));
  const peers = [...addresses]
    .sort(([a], [b]) => compareNames(a, b))
    .map(([name, address]) => ({ name, address }));
  return { nodes, peers, sessions, query: { search: query.search, page: nodes.page } };
}

networkPages.get("/speakers", (c) => {
  const { port } = c.var;
  const { search, page } = parseQuery(listSchema, c.req.query());
  const matching = findSpeakers(port, { search }).toSorted(
    (a, b) => Number(a.answers) - Number(b.answers) || Number(!a.networkFault) - Number(!b.networkFault),
  );
  const speakers = pageOf(matching, { page, pageSize: pageSizeDefault });
  const query = { search, page: speakers.page };
  const props = { speakers, membership: port.membership?.(), query };
  return showList(c, "speakers", listPath("/speakers", query), <SpeakersRegion {...props} />, {
    apiPath: `/api/v1${listPath("/speakers", { search })}`,
  });
});

networkPages.get("/speakers/:node", (c) => {
  const { port } = c.var;
  const node = c.req.param("node");
  const speaker = port.speaker?.(node);
  const view = detailOf("speakers", node, speakerPath(node));
  if (!speaker)
    return showGone(c, view, "speaker", ["speakers"], {
      title: t("message.noSpeaker", { name: node }),
      command: shell`kubectl -n ${c.var.features.installation.namespace} get pods -l component=speaker -o wide`,
    });
  const history = latest(port, { subject: { is: "node", name: node } });
  const props = { speaker, history, problems: problemsAbout(port, "Node", node), forecast: port.forecast() };
  return showRegion(c, <SpeakerRegion {...props} />, { ...view, heading: null });
});
