import type { Move, StateChanges } from "#core/cluster/mod.ts";
import { computedFor } from "#core/cluster/mod.ts";
import { availabilityOf, incidentsOf, upSharesOf, wasCutOff, withPreventable } from "#core/incidents/mod.ts";
import type { PoolSummary, Topic } from "#core/report/mod.ts";
import * as report from "#core/report/mod.ts";
import type { ConsolePort } from "#server/ports.ts";
import type { HistoryRecorder } from "../history/mod.ts";
import { ownPodsOnDemand } from "../own_pods.ts";
import type { ServerContext } from "../servers.ts";
import { ServiceEvents } from "./service_events.ts";

const ofServices: readonly Topic[] = ["services", "pools", "layer2", "configuration"];
const ofSpeakers: readonly Topic[] = ["speakers", "layer2", "bgp"];
const everything: readonly Topic[] = [...ofServices, "speakers", "bgp"];

/** By BGPPeer. With 10,000 routes a list takes longer than a page may. */
const peerRoutes = computedFor(
  (_, peer: string) => peer,
  ({ speakers }, peer) => report.peerRoutes(speakers.measured.read(speakers.announcers.states()), peer),
);

/** The report of the controller's state, together with what only this process has: history, events and the Lease. */
export function consolePort(context: ServerContext, history: HistoryRecorder): ConsolePort {
  const { loop, clock, leadership, apiWatch, polls, shadow, incidents } = context;
  const { state } = loop;
  const listeners = new Set<(topic: Topic) => void>();
  const notify = (topics: readonly Topic[]): void => {
    for (const topic of topics) for (const listener of listeners) listener(topic);
  };
  loop.subscribe((changes) => notify(topicsOf(changes)));
  leadership.onChange(() => notify(["services", "configuration", "speakers"]));
  history.onChange(() => notify(["history"]));
  incidents.onChange(() => notify(["history"]));
  shadow?.onChange(() => notify(["services"]));
  const events = new ServiceEvents(context, () => notify(["services"]));
  // In shadow mode the Pods are those of MetalLB.
  const loadOwnPods = shadow ? undefined : ownPodsOnDemand(context);
  const withForecast = <Pool extends PoolSummary>(pool: Pool): Pool => ({
    ...pool,
    fullAt: history.fullAt(pool.name),
  });
  // The next node reports a failover, with its time. The previous one reports a handover.
  const isFact = ({ from, to, at, tookMs }: Move): boolean =>
    !wasCutOff(
      incidents.record,
      state.speakers.announcers.stateOf((tookMs === undefined ? from : to) ?? ""),
      at,
      from,
    );
  return {
    now: () => clock.now(),
    contact: () => report.contactOf(state),
    loadOwnPods,
    overview() {
      void loadOwnPods?.();
      const overview = report.overview(state);
      return {
        ...overview,
        pools: overview.pools.map(withForecast),
        moves: overview.moves.filter(isFact),
        leadership: leadership.view(),
      };
    },
    map: () => report.networkMap(state),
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
        query.sort === "availability" ? upSharesOf(incidents.record, state, clock.now()) : undefined,
      ),
    async loadEvents(namespace, name) {
      if (state.services.get(`${namespace}/${name}`)?.status) await events.load(`${namespace}/${name}`);
    },
    service(namespace, name, namespaces) {
      const key = `${namespace}/${name}`;
      const detail = state.services.get(key)?.status && report.serviceDetail(state, key);
      return (
        detail && {
          ...detail,
          map: report.serviceMap(state, key, namespaces),
          throughput: report.trafficOf(state, { service: key, namespaces }),
          events: events.of(key).map(({ about: _, namespace: __, name: ___, ...event }) => event),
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
    history: (query) => history.query(query),
    incidents: (query) => ({
      ...report.pageOf(incidentsOf(incidents.record, query), query, (row) => withPreventable(row, state)),
      storeError: incidents.storeError,
    }),
    availability(query) {
      const { service, namespaces } = query;
      if (service === undefined) return availabilityOf(incidents.record, query, clock.now());
      const view = state.services.get(service)?.status && state.book.view(service);
      const isShown = view && (namespaces?.includes(view.namespace) ?? true);
      return availabilityOf(
        incidents.record,
        query,
        clock.now(),
        isShown ? view.creationTimestampMs : Infinity,
      );
    },
    recordWriter: (kind, name, username) => history.edits.recordWriter(kind, name, username, "console"),
    watched(isWatched) {
      apiWatch.watched(isWatched);
      polls?.watched(isWatched);
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

function topicsOf({ event, services, areFactsChanged }: StateChanges): readonly Topic[] {
  if (areFactsChanged) return everything;
  if ("pod" in event) return services.size > 0 ? everything : ofSpeakers;
  return "service" in event ? ofServices : everything;
}
