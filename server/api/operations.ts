/** The paths of `/api/v1`: parameters, answers, and where the answers come from. */

import * as v from "valibot";
import { issueSchema, moveSchema, sessionSchema } from "#core/cluster/shapes/mod.ts";
import * as shapes from "#core/report/shapes/mod.ts";
import { explanationOf } from "../explanation.ts";
import { words } from "../i18n/mod.ts";
import type { ConsolePort } from "../ports.ts";
import type { Features } from "../routes/context.ts";
import { findSessions, findSpeakers } from "../routes/network_lists.ts";
import { findRoutes, peerSessions } from "../routes/peer_page.ts";
import {
  availabilitySchema,
  historySchema,
  incidentSchema,
  listSchema,
  parseHistoryQuery,
  parseIncidentQuery,
  parseQuery,
  pastSchema,
  poolSchema,
  routeSchema,
  searchedSchema,
  serviceSchema,
} from "../routes/query.ts";
import { sortPools } from "../views/pool_order.ts";

const layer2PageSize = 500;
const movesMax = 500;

export interface ApiRequest extends Omit<Features, "installation"> {
  /** The port, limited to what this user may see. */
  port: ConsolePort;
  /** Path parameters by name. */
  params: Readonly<Record<string, string>>;
  query: Record<string, string>;
}

export interface Operation {
  /** As OpenAPI writes it: `/pools/{name}` */
  path: string;
  summary: string;
  query?: Query;
  answer: v.GenericSchema;
  /** Undefined means 404, with the text of `missing`. */
  read(request: ApiRequest): unknown;
  missing?(params: ApiRequest["params"]): string;
}

export type Query = v.ObjectSchema<v.ObjectEntries, undefined>;

/** Checks the type of what is read against the answer's schema. */
function operation<Answer extends v.GenericSchema>(
  one: Omit<Operation, "answer" | "read"> & {
    answer: Answer;
    read(request: ApiRequest): v.InferOutput<Answer> | Promise<v.InferOutput<Answer> | undefined> | undefined;
  },
): Operation {
  return one;
}

const noService = ({ namespace, name }: ApiRequest["params"]) =>
  `there is no Service ${namespace}/${name} of type LoadBalancer that this controller serves`;

export const operations: readonly Operation[] = [
  operation({
    path: "/overview",
    summary: "What needs attention, with all pools, sessions and speakers",
    answer: shapes.overviewSchema,
    async read({ port }) {
      await port.loadOwnPods?.();
      return port.overview();
    },
  }),
  operation({
    path: "/map",
    summary: "The map of the overview: routers and LANs, nodes, Services and Pods",
    answer: shapes.networkMapSchema,
    read: ({ port }) => port.map?.() ?? { networks: [], nodes: [], services: [], pods: [], lines: [] },
  }),
  operation({
    path: "/traffic",
    summary: "The traffic of each node with its busiest addresses, the busiest node first",
    answer: shapes.clusterTrafficSchema,
    read: ({ port }) => port.traffic?.(),
  }),
  operation({
    path: "/pools",
    summary: "All pools",
    query: poolSchema,
    answer: v.array(shapes.poolSchema),
    read: ({ port, query }) =>
      Object.keys(query).length === 0 ? port.pools() : sortPools(port.pools(), parseQuery(poolSchema, query)),
  }),
  operation({
    path: "/pools/{name}",
    summary: "A pool with its addresses and who holds them",
    answer: shapes.poolDetailSchema,
    read: ({ port, params }) => port.pool(params.name ?? ""),
    missing: ({ name }) => `there is no pool "${name}"`,
  }),
  operation({
    path: "/services",
    summary: "Services of type LoadBalancer",
    query: serviceSchema,
    answer: shapes.servicePageSchema,
    read: ({ port, query }) => port.services(parseQuery(serviceSchema, query)),
  }),
  operation({
    path: "/services/{namespace}/{name}",
    summary: "A Service with its events and every step of the decision",
    answer: shapes.serviceDetailSchema,
    read: async ({ port, params: { namespace = "", name = "" } }) => {
      await port.loadEvents?.(namespace, name);
      return port.service(namespace, name);
    },
    missing: noService,
  }),
  operation({
    path: "/services/{namespace}/{name}/explain",
    summary: "Why a Service has its address or none, and who announces it",
    answer: shapes.explanationSchema,
    read: ({ port, params: { namespace = "", name = "" } }) => {
      const service = port.service(namespace, name);
      return service && explanationOf(service, words("en"));
    },
    missing: noService,
  }),
  operation({
    path: "/layer2",
    summary: "Addresses on layer 2 with their announcers and candidates",
    query: listSchema,
    answer: shapes.layer2PageSchema,
    read: ({ port, query }) => port.layer2({ ...parseQuery(listSchema, query), pageSize: layer2PageSize }),
  }),
  operation({
    path: "/moves",
    summary: "The last 500 moves of addresses from node to node",
    answer: v.array(moveSchema),
    read: ({ port }) => port.moves(movesMax),
  }),
  operation({
    path: "/bgp",
    summary: "All BGP sessions, with their BFD sessions and routes",
    query: searchedSchema,
    answer: v.array(sessionSchema),
    read: ({ port, query }) => findSessions(port, parseQuery(searchedSchema, query)),
  }),
  operation({
    path: "/bgp/{peer}",
    summary: "The sessions with a BGPPeer, and when they were down",
    query: pastSchema,
    answer: v.array(shapes.peerSessionSchema),
    read: ({ port, params: { peer = "" }, query }) => {
      const sessions = peerSessions(port, peer, parseQuery(pastSchema, query).hours);
      return sessions.length > 0 ? sessions : undefined;
    },
    missing: ({ peer }) => `no node has a BGP session with "${peer}"`,
  }),
  operation({
    path: "/routes",
    summary: "Routes for the BGP peers: what was sent, and what was not and why",
    query: routeSchema,
    answer: shapes.routePageSchema,
    read: ({ port, query }) => findRoutes(port, parseQuery(routeSchema, query)),
  }),
  operation({
    path: "/configuration",
    summary: "Rejected objects",
    answer: v.array(issueSchema),
    read: ({ port }) => port.issues(),
  }),
  operation({
    path: "/configuration/findings",
    summary: "Objects in effect that may not do what was meant",
    answer: v.array(shapes.findingSchema),
    read: ({ port }) => port.findings?.() ?? [],
  }),
  operation({
    path: "/speakers",
    summary: "All speakers",
    query: searchedSchema,
    answer: v.array(shapes.speakerSchema),
    read: ({ port, query }) => findSpeakers(port, parseQuery(searchedSchema, query)),
  }),
  operation({
    path: "/speakers/{node}",
    summary: "A speaker with its interfaces and how it sees the others",
    answer: shapes.speakerDetailSchema,
    read: ({ port, params }) => port.speaker?.(params.node ?? ""),
    missing: ({ node }) => `there is no speaker on node "${node}"`,
  }),
  operation({
    path: "/speakers/{node}/failure",
    summary: "What if the node failed: the share of each Service's requests that would go to its Pods",
    answer: shapes.nodeFailureSchema,
    read: ({ port, actions, params: { node = "" } }) => port.speaker?.(node) && actions.whatIf(node, "fails"),
    missing: ({ node }) => `there is no speaker on node "${node}", or this server predicts nothing`,
  }),
  operation({
    path: "/forecast",
    summary: "What each node's failure would cost",
    answer: shapes.forecastSchema,
    read: ({ port }) => port.forecast(),
  }),
  operation({
    path: "/membership",
    summary: "How the speakers watch each other",
    answer: shapes.membershipSchema,
    read: ({ port }) => port.membership?.(),
    missing: () => "this server knows of no speakers",
  }),
  operation({
    path: "/history",
    summary: "What happened, the latest first",
    query: historySchema,
    answer: shapes.historyPageSchema,
    read: ({ port, query }) => port.history(parseHistoryQuery(query, port.now())),
    missing: () => "this server keeps no history",
  }),
  operation({
    path: "/incidents",
    summary: "What was down, for how long, and why: those that last, and then the latest",
    query: incidentSchema,
    answer: shapes.incidentPageSchema,
    read: ({ port, query }) => port.incidents(parseIncidentQuery(query, port.now())),
  }),
  operation({
    path: "/incidents/{id}",
    summary: "One incident",
    answer: shapes.incidentSchema,
    read: ({ port, params: { id } }) => port.incidents({ id, since: 0, page: 1, pageSize: 1 }).rows[0],
    missing: ({ id }) => `there is no incident "${id}"`,
  }),
  operation({
    path: "/availability",
    summary: "When one Service, or any, was down",
    query: availabilitySchema,
    answer: shapes.availabilitySchema,
    read: ({ port, query }) => port.availability(parseIncidentQuery(query, port.now())),
  }),
  operation({
    path: "/shadow",
    summary: "What a controller with --shadow would do differently",
    answer: shapes.shadowSchema,
    read: ({ shadow }) => shadow?.(),
    missing: () => "this controller acts itself; only one with --shadow has this",
  }),
];
