/** All paths of the console, with names escaped for the URL. */

import type { IncidentQuery, NodeEvent, ServiceQuery } from "#core/report/mod.ts";
import type { ObjectName } from "../ports.ts";

export function servicePath(namespace: string, name: string): string {
  return `/services/${encodeURIComponent(namespace)}/${encodeURIComponent(name)}`;
}

export function poolPath(name: string): string {
  return `/pools/${encodeURIComponent(name)}`;
}

export function speakerPath(node: string): string {
  return `/speakers/${encodeURIComponent(node)}`;
}

export const safeModePath = "/safe-mode";

/** The overview, whose map shows the present or what would happen to a node. */
export function whatIfPath(whatIf: { node: string; event: NodeEvent } | undefined): string {
  return withQuery("/", { node: whatIf?.node, if: whatIf?.event });
}

/** The page that shows a writable object. */
export function objectPath({ kind, namespace = "", name }: ObjectName): string {
  if (kind === "Service") return servicePath(namespace, name);
  if (kind === "Node") return speakerPath(name);
  return kind === "IPAddressPool" ? poolPath(name) : "/configuration";
}

export function editPath({ kind, name }: ObjectName): string {
  return `/configuration/edit/${kind}/${encodeURIComponent(name)}`;
}

export const pageSizeDefault = 50;

export const serviceQueryDefault: ServiceQuery = {
  search: "",
  sort: "name",
  descending: false,
  state: "all",
  page: 1,
  pageSize: pageSizeDefault,
};

export function servicesPath(query: Partial<ServiceQuery>): string {
  const { search, state, sort, descending, page, pageSize } = query;
  const params = { search, state, sort, order: descending && "descending", page, size: pageSize };
  return withQuery("/services", params, { ...serviceQueryDefault, size: pageSizeDefault });
}

export const poolSorts = ["use", "name", "services"] as const;

export interface PoolQuery {
  search: string;
  /** Fullest first by default, because admins look for full pools. */
  sort: (typeof poolSorts)[number];
  descending: boolean;
}

export function poolsPath({ search, sort, descending }: PoolQuery): string {
  return withQuery("/pools", { search, sort, order: descending && "descending" }, { sort: "use" });
}

export const routeSorts = ["state", "prefix", "service"] as const;

/** The routes for a BGPPeer, and how many hours of its sessions are shown. */
export interface RouteQuery {
  search: string;
  /** Unsent routes first by default, because admins look for these. */
  sort: (typeof routeSorts)[number];
  descending: boolean;
  page: number;
  hours: number;
}

export const pastHoursDefault = 24;
const routeDefaults = { sort: "state", page: 1, hours: pastHoursDefault };

export function peerPath(peer: string, query: Partial<RouteQuery> = {}): string {
  const { search, sort, descending, page, hours } = query;
  const params = { search, sort, order: descending && "descending", page, hours };
  return withQuery(`/bgp/${encodeURIComponent(peer)}`, params, routeDefaults);
}

/** The same routes under `/api/v1`. */
export function routesPath(peer: string, { search, sort, descending, page }: Partial<RouteQuery>): string {
  return withQuery("/routes", { peer, search, sort, order: descending && "descending", page }, routeDefaults);
}

export interface ListQuery {
  search: string;
  page: number;
}

export function listPath(path: string, { search, page }: Partial<ListQuery>): string {
  return withQuery(path, { search, page }, { page: 1 });
}

export interface IncidentFilter extends Partial<IncidentQuery> {
  hours?: number;
}

export function incidentsPath({ service, hours, kind, search, page }: IncidentFilter): string {
  return withQuery(
    "/incidents",
    { service, hours, kind, search, page },
    { page: 1, hours: 720, kind: "all" },
  );
}

export function incidentPath(id: string): string {
  return `/incidents/${encodeURIComponent(id)}`;
}

export interface HistoryFilter {
  search?: string;
  group?: string;
  node?: string;
  hours?: number;
  /** `2030-12-24` */
  day?: string;
  page?: number;
}

export function historyPath({ search, group, node, hours, day, page }: HistoryFilter): string {
  return withQuery("/history", { search, group, node, hours, until: day, page }, { group: "all", page: 1 });
}

type Params = Readonly<Record<string, unknown>>;

/** The shortest URL: without parameters that are empty, 0 or false, or have their default. */
function withQuery(path: string, params: Params, defaults: Params = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) {
    if (value && value !== defaults[name]) query.set(name, String(value));
  }
  return query.size === 0 ? path : `${path}?${query}`;
}

/** A path inside the console; anything else (`//elsewhere`, `javascript:`) becomes the start page. */
export function innerPath(path: string): string {
  return /^\/(?![/\\])[^\s\\]*$/.test(path) ? path : "/";
}

export function setupTestPath(pool: string): string {
  return `/setup/test?pool=${encodeURIComponent(pool)}`;
}
