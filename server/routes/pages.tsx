/** @jsxImportSource hono/jsx */
import { type Context, Hono } from "hono";
import { find, inHistory } from "../find.ts";
import { BgpPage, BgpRegion } from "../views/bgp.tsx";
import { CachedBanner } from "../views/cached_banner.tsx";
import { ConfigurationPage, ConfigurationRegion } from "../views/configuration.tsx";
import { FoundList, SearchPage } from "../views/finder.tsx";
import { HistoryPage, HistoryRegion } from "../views/history.tsx";
import { Layer2Page, Layer2Region } from "../views/layer2.tsx";
import { OverviewPage, OverviewRegion } from "../views/overview.tsx";
import { byName } from "../views/parts/order.ts";
import {
  historyPath,
  listPath,
  pageSizeDefault,
  peerPath,
  poolPath,
  poolsPath,
  routesPath,
  servicePath,
  servicesPath,
  speakerPath,
} from "../views/paths.ts";
import { PeerGone, PeerGonePage, PeerPage, PeerRegion } from "../views/peer.tsx";
import { PoolGone, PoolGonePage, PoolPage, PoolRegion } from "../views/pool.tsx";
import { sortPools } from "../views/pool_order.ts";
import { PoolsPage, PoolsRegion } from "../views/pools.tsx";
import { ServiceGone, ServiceGonePage, ServicePage, ServiceRegion } from "../views/service.tsx";
import { ServicesPage, ServicesRegion } from "../views/services.tsx";
import { ShadowPage, ShadowRegion } from "../views/shadow.tsx";
import { SpeakerGone, SpeakerGonePage, SpeakerPage, SpeakerRegion } from "../views/speaker.tsx";
import { SpeakersPage, SpeakersRegion, silentFirst } from "../views/speakers.tsx";
import { Strip } from "../views/strip.tsx";
import { bgpPage } from "./bgp_page.ts";
import type { ConsoleEnv, ConsoleParts } from "./context.ts";
import { announcementsOf, historyOf, movesOf } from "./history_of.ts";
import { findRoutes, peerSessions } from "./peer_page.ts";
import {
  clampPage,
  pageOf,
  parseHistoryQuery,
  parseListQuery,
  parsePast,
  parsePoolQuery,
  parseRouteQuery,
  parseSearch,
  parseServiceQuery,
} from "./query.ts";
import { isFragment, show, showMessage } from "./show.tsx";

const movesOnOverview = 10;
const movesOnLayer2 = 50;

/** The pages: each route parses the query, reads from the port, and renders the page or a fragment. */
export function pageRoutes(parts: ConsoleParts): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>();
  app.get("/", (c) => {
    const { words, port } = c.var;
    const props = {
      overview: port.overview(),
      moves: announcementsOf(port, movesOnOverview),
      now: port.now(),
      words,
    };
    return show(c, parts, {
      title: words.t("nav.overview"),
      section: "overview",
      apiPath: "/api/v1/overview",
      page: () => <OverviewPage {...props} />,
      fragment: () => <OverviewRegion {...props} />,
    });
  });

  app.get("/strip", (c) => {
    if (!isFragment(c)) return c.redirect("/", 303);
    c.header("Cache-Control", "no-store");
    return c.html(<Strip overview={c.var.port.overview()} words={c.var.words} />);
  });

  app.get("/cached", (c) => {
    if (!isFragment(c)) return c.redirect("/", 303);
    c.header("Cache-Control", "no-store");
    const { port, words } = c.var;
    return c.html(<CachedBanner contact={port.contact()} now={port.now()} words={words} />);
  });

  app.get("/pools", (c) => {
    const { words, port } = c.var;
    const query = parsePoolQuery(c.req.query());
    if (isFragment(c)) canonicalUrl(c, poolsPath(query));
    const all = port.pools();
    const found = { pools: sortPools(all, query), isEmpty: all.length === 0, query };
    const props = { ...found, now: port.now(), words, canAct: parts.actions !== undefined };
    return show(c, parts, {
      title: words.t("nav.pools"),
      section: "pools",
      apiPath: `/api/v1${poolsPath(query)}`,
      page: () => <PoolsPage {...props} />,
      fragment: () => <PoolsRegion {...props} />,
    });
  });

  app.get("/pools/:name", (c) => {
    const { words, port } = c.var;
    const name = c.req.param("name");
    const pool = port.pool(name);
    const view = { title: name, section: "pools", apiPath: `/api/v1${poolPath(name)}` } as const;
    if (!pool) {
      const gone = { name, words };
      return show(c, parts, {
        ...view,
        status: 404,
        page: () => <PoolGonePage {...gone} />,
        fragment: () => <PoolGone {...gone} />,
      });
    }
    const requested = parseListQuery(c.req.query()).page;
    const { page } = pageOf(pool.holders, requested, pageSizeDefault);
    const props = { pool, page, now: port.now(), words, canAct: parts.actions !== undefined };
    return show(c, parts, {
      ...view,
      page: () => <PoolPage {...props} />,
      fragment: () => <PoolRegion {...props} />,
    });
  });

  app.get("/services", (c) => {
    const { words, port } = c.var;
    const requested = parseServiceQuery(c.req.query());
    const services = clampPage(requested.page, (page) => port.services({ ...requested, page }));
    const query = { ...requested, page: services.page };
    const url = servicesPath(query);
    if (isFragment(c)) canonicalUrl(c, url);
    const props = { services, query, now: port.now(), words, canAct: parts.actions !== undefined };
    return show(c, parts, {
      title: words.t("nav.services"),
      section: "services",
      apiPath: `/api/v1${url}`,
      page: () => <ServicesPage {...props} />,
      fragment: () => <ServicesRegion {...props} />,
    });
  });

  app.get("/services/:namespace/:name", async (c) => {
    const { words, port } = c.var;
    const { namespace, name } = c.req.param();
    await port.loadEvents?.(namespace, name);
    const service = port.service(namespace, name);
    const apiPath = `/api/v1${servicePath(namespace, name)}`;
    const view = { title: `${namespace}/${name}`, section: "services", apiPath } as const;
    if (!service) {
      const gone = { namespace, name, words };
      return show(c, parts, {
        ...view,
        status: 404,
        page: () => <ServiceGonePage {...gone} />,
        fragment: () => <ServiceGone {...gone} />,
      });
    }
    const canAct = parts.actions !== undefined;
    const subject = { is: "service", name: `${namespace}/${name}` } as const;
    const props = {
      ...{ service, now: port.now(), words, history: historyOf(port, subject) },
      ...(canAct && { pools: poolNames(parts) }),
    };
    return show(c, parts, {
      ...view,
      page: () => <ServicePage {...props} />,
      fragment: () => <ServiceRegion {...props} />,
    });
  });

  app.get("/layer2", (c) => {
    const { words, port } = c.var;
    const { search, page: requested } = parseListQuery(c.req.query());
    const rows = clampPage(requested, (page) => port.layer2({ search, page, pageSize: pageSizeDefault }));
    const query = { search, page: rows.page };
    if (isFragment(c)) canonicalUrl(c, listPath("/layer2", query));
    const alarms = port
      .overview()
      .attention.filter(({ kind }) => ["address-conflict", "no-announcer", "ring-blocked"].includes(kind));
    const props = { rows, moves: movesOf(port, movesOnLayer2), alarms, query, now: port.now(), words };
    return show(c, parts, {
      title: words.t("nav.layer2"),
      section: "layer2",
      apiPath: `/api/v1${listPath("/layer2", query)}`,
      page: () => <Layer2Page {...props} />,
      fragment: () => <Layer2Region {...props} />,
    });
  });

  app.get("/bgp", (c) => {
    const { words, port } = c.var;
    const found = bgpPage(port.sessions(), parseListQuery(c.req.query()));
    if (isFragment(c)) canonicalUrl(c, listPath("/bgp", found.query));
    const props = { ...found, now: port.now(), words, canAct: parts.actions !== undefined };
    return show(c, parts, {
      title: words.t("nav.bgp"),
      section: "bgp",
      apiPath: "/api/v1/bgp",
      page: () => <BgpPage {...props} />,
      fragment: () => <BgpRegion {...props} />,
    });
  });

  app.get("/bgp/:peer", (c) => {
    const { words, port } = c.var;
    const peer = c.req.param("peer");
    const { hours } = parsePast(c.req.query());
    const sessions = peerSessions(port, peer, hours);
    const view = { title: peer, section: "bgp" } as const;
    if (sessions.length === 0) {
      const gone = { peer, words };
      return show(c, parts, {
        ...view,
        status: 404,
        page: () => <PeerGonePage {...gone} />,
        fragment: () => <PeerGone {...gone} />,
      });
    }
    const requested = parseRouteQuery(c.req.query());
    const routes = findRoutes(port, { ...requested, peer });
    const query = { ...requested, hours, page: routes.page };
    if (isFragment(c)) canonicalUrl(c, peerPath(peer, query));
    const props = { peer, sessions, routes, query, now: port.now(), words };
    return show(c, parts, {
      ...view,
      apiPath: `/api/v1${routesPath(peer, query)}`,
      page: () => <PeerPage {...props} />,
      fragment: () => <PeerRegion {...props} />,
    });
  });

  app.get("/speakers", (c) => {
    const { words, port } = c.var;
    const { search, page } = parseListQuery(c.req.query());
    const wanted = search.toLowerCase();
    const matching = port
      .speakers()
      .filter(({ node, pod, address }) => `${node} ${pod} ${address}`.toLowerCase().includes(wanted));
    const speakers = pageOf(silentFirst(matching), page, pageSizeDefault);
    const query = { search, page: speakers.page };
    if (isFragment(c)) canonicalUrl(c, listPath("/speakers", query));
    const props = { speakers, membership: port.membership?.(), query, now: port.now(), words };
    return show(c, parts, {
      title: words.t("nav.speakers"),
      section: "speakers",
      apiPath: "/api/v1/speakers",
      page: () => <SpeakersPage {...props} />,
      fragment: () => <SpeakersRegion {...props} />,
    });
  });

  app.get("/speakers/:node", (c) => {
    const { words, port } = c.var;
    const node = c.req.param("node");
    const speaker = port.speaker?.(node);
    const view = { title: node, section: "speakers", apiPath: `/api/v1${speakerPath(node)}` } as const;
    if (!speaker) {
      const gone = { node, words };
      return show(c, parts, {
        ...view,
        status: 404,
        page: () => <SpeakerGonePage {...gone} />,
        fragment: () => <SpeakerGone {...gone} />,
      });
    }
    const canAct = parts.actions !== undefined;
    const history = historyOf(port, { is: "node", name: node });
    const hasDiagnostics = parts.diagnostics !== undefined;
    const props = { speaker, now: port.now(), words, canAct, hasDiagnostics, history };
    return show(c, parts, {
      ...view,
      page: () => <SpeakerPage {...props} />,
      fragment: () => <SpeakerRegion {...props} />,
    });
  });

  app.get("/configuration", (c) => {
    const { words, port } = c.var;
    const props = {
      issues: port.issues(),
      findings: port.findings?.() ?? [],
      ...(parts.actions && { objects: parts.actions.objects() }),
      words,
    };
    return show(c, parts, {
      title: words.t("configuration.heading"),
      section: "configuration",
      apiPath: "/api/v1/configuration",
      page: () => <ConfigurationPage {...props} />,
      fragment: () => <ConfigurationRegion {...props} />,
    });
  });

  app.get("/search", (c) => {
    const { words, port } = c.var;
    const { q: text } = parseSearch(c.req.query());
    const found = find(text, port);
    const [first] = found;
    // A full name or address with Enter leads straight to its page.
    if (!isFragment(c) && first?.isExact) return c.redirect(first.href, 303);
    const all = text === "" ? found : [...found, inHistory(text)];
    const props = { found: all, text, words };
    return show(c, parts, {
      title: words.t("find.title", { text }),
      page: () => <SearchPage {...props} />,
      fragment: () => <FoundList {...props} />,
    });
  });

  app.get("/history", (c) => {
    const { words, port } = c.var;
    const requested = parseHistoryQuery(c.req.query(), port.now());
    const ask = port.history?.bind(port);
    if (!ask) return c.notFound();
    const history = clampPage(requested.page, (page) => ask({ ...requested, page }));
    const query = { ...requested, page: history.page };
    const url = historyPath(query);
    if (isFragment(c)) canonicalUrl(c, url);
    const nodes = port.speakers().map(({ node }) => node);
    const props = { history, query, nodes: nodes.sort(byName), now: port.now(), words };
    return show(c, parts, {
      title: words.t("nav.history"),
      section: "history",
      apiPath: `/api/v1${url}`,
      page: () => <HistoryPage {...props} />,
      fragment: () => <HistoryRegion {...props} />,
    });
  });

  app.get("/shadow", (c) => {
    const { words, port } = c.var;
    const report = parts.shadow?.();
    if (!report) {
      const title = words.t("message.notFoundTitle");
      return showMessage(c, parts, { status: 404, title, sentences: [words.t("shadow.none")] });
    }
    const props = { report, now: port.now(), words };
    return show(c, parts, {
      title: words.t("shadow.heading"),
      apiPath: "/api/v1/shadow",
      page: () => <ShadowPage {...props} />,
      fragment: () => <ShadowRegion {...props} />,
    });
  });
  return app;
}

/** Also for users who see one namespace only: a Service may request any pool by name. */
function poolNames({ actions }: ConsoleParts): string[] {
  const pools = actions?.objects().filter(({ kind }) => kind === "IPAddressPool") ?? [];
  return pools.map(({ name }) => name).sort(byName);
}

/** A search form submits every field; the address bar gets the short URL. A refresh after a poke keeps it. */
function canonicalUrl(c: Context, url: string): void {
  if (c.req.header("HX-Source")?.startsWith("form")) c.header("HX-Replace-Url", url);
}
