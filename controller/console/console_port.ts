import type { ClusterState, Move } from "#core/cluster/mod.ts";
import { computedFor, isSafeMode } from "#core/cluster/mod.ts";
import {
  availabilityOf,
  createdAtOf,
  incidentsOf,
  upSharesOf,
  wasIsolated,
  withPreventable,
} from "#core/incidents/mod.ts";
import type { PoolSummary } from "#core/report/mod.ts";
import * as report from "#core/report/mod.ts";
import type { ConsolePort } from "#server/ports.ts";
import { type ControllerContext, incidentRecord } from "../features/mod.ts";

/** The routes of each BGPPeer are cached, because listing 10,000 routes takes longer than a page may. */
const peerRoutes = computedFor(
  (_, peer: string) => peer,
  ({ speakers }, peer) => report.peerRoutes(speakers.measured.read(speakers.announcers.states()), peer),
);

/**
 * Provides the data for the console's pages and the API: the report of the cluster state, and what only this process has, which
 * is the history, the events and the leader Lease.
 */
export function consolePort(context: ControllerContext): ConsolePort {
  const { loop, clock, leadership, apiWatch, features, lasting } = context;
  const { state } = loop;
  const loadOwnPods = async (): Promise<void> => await features.call("controller-pods", (load) => load());
  const withForecast = <Pool extends PoolSummary>(pool: Pool): Pool => ({
    ...pool,
    fullAt: features.call("history", (history) => history.fullAt(pool.name)),
  });
  // The new node reports a failover, with its duration. The previous node reports a handover.
  const isFact = (move: Move): boolean =>
    !wasIsolated(
      incidentRecord(context),
      state,
      (move.tookMs === undefined ? move.from : move.to) ?? "",
      move,
    );
  return {
    now: () => clock.now(),
    contact: () => report.contactOf(state),
    isSafeMode: () => isSafeMode(state),
    loadOwnPods,
    overview() {
      void loadOwnPods();
      const overview = report.overview(state);
      return {
        ...overview,
        pools: overview.pools.map(withForecast),
        moves: overview.moves.filter(isFact),
        leadership: leadership.view(),
      };
    },
    map: () => report.networkMap(state),
    traffic: () => report.clusterTraffic(state),
    forecast: (namespaces) => report.forecastOf(state, namespaces),
    pools: () => report.poolRows(state).map(withForecast),
    pool(name) {
      const pool = report.poolDetail(state, name);
      return pool && withForecast(pool);
    },
    services: (query) =>
      report.servicePage(
        state,
        query,
        query.sort === "availability" ? upSharesOf(incidentRecord(context), state, clock.now()) : undefined,
      ),
    async loadEvents(namespace, name) {
      const key = `${namespace}/${name}`;
      if (state.services.get(key)?.status)
        await features.call("console-events", (events) => events.load(key));
    },
    service(namespace, name, namespaces) {
      const key = `${namespace}/${name}`;
      const detail = state.services.get(key)?.status && report.serviceDetail(state, key);
      const events = features.call("console-events", (watched) => watched.of(key)) ?? [];
      return (
        detail && {
          ...detail,
          map: report.serviceMap(state, key, namespaces),
          throughput: report.trafficOf(state, { service: key, namespaces }),
          events: events.map(({ about: _, namespace: __, name: ___, ...event }) => event),
        }
      );
    },
    layer2: (query) => report.layer2Page(state, query),
    moves: (limit) => state.speakers.moves.list(limit).filter(isFact),
    sessions: () => report.sessionRows(state),
    peerRoutes: (peer) => peerRoutes(state, peer),
    acceptedRoutes: (peer) => report.acceptedRoutes(state, peer),
    speakers: () => report.speakerRows(state),
    speaker(node) {
      const detail = report.speakerDetail(state, node);
      return detail && { ...detail, throughput: report.trafficOf(state, { node }) };
    },
    membership: () => report.membership(state),
    issues: () => report.issuesOf(state),
    findings: () => report.findingsOf(state),
    history: (query) =>
      features.call("history", (history) => history.query(query)) ?? lasting.history.query(query),
    incidents: (query) => ({
      ...report.pageOf(incidentsOf(incidentRecord(context), withCreation(state, query)), query, (row) =>
        withPreventable(row, state),
      ),
      storeError: features.call("incidents", ({ storeError }) => storeError),
    }),
    availability(query) {
      const { createdAt = query.service === undefined ? undefined : Infinity } = withCreation(state, query);
      return availabilityOf(incidentRecord(context), { ...query, createdAt }, clock.now());
    },
    recordWriter: (kind, name, username) =>
      features.call("history", ({ edits }) => edits.recordWriter(kind, name, username, "console")),
    watched(isWatched) {
      apiWatch.watched(isWatched);
      lasting.isConsoleOpen = isWatched;
      features.call("speaker-polls", (polls) => polls.watched(isWatched));
    },
    subscribe(listener) {
      lasting.consoleListeners.add(listener);
      return () => lasting.consoleListeners.delete(listener);
    },
  };
}

/** Adds when the queried Service was created, if it exists and the user may see it. */
function withCreation<Query extends report.PastQuery>(state: ClusterState, query: Query): Query {
  const { service = "", namespaces } = query;
  const view = state.services.get(service)?.status && state.allocations.view(service);
  const isShown = view && (namespaces?.includes(view.namespace) ?? true);
  return isShown ? { ...query, createdAt: createdAtOf(state, service) } : query;
}
