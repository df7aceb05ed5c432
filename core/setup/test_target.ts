import type { BgpSessionRow, ClusterState, Instant } from "#core/cluster/mod.ts";
import { peersOfPool } from "#core/config/mod.ts";
import { compareText } from "#core/equal/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { expectedSessions, serviceRow, sessionRows } from "#core/report/mod.ts";

/** What the cluster's state says about the way to an address. */
export type TestStep = { readonly hasPassed: boolean; readonly why?: Reason } & (
  | {
      readonly step: "sessions";
      readonly up: number;
      readonly total: number;
      readonly error?: BgpSessionRow["lastError"];
      /** The time of the oldest last error among the sessions that are down. It is absent while a node has not tried yet. */
      readonly failingSince?: Instant;
    }
  | { readonly step: "address"; readonly address: string }
  | { readonly step: "layer2" | "bgp" | "unannounced"; readonly nodes: readonly string[] }
);

/** The pool's Service that shows most: one that takes connections, if there is one. */
export function serviceToTest(state: ClusterState, pool: string): string | undefined {
  const services = [...state.allocations.decisions()]
    .filter((decision) => decision.pool === pool && decision.addresses.length > 0)
    .map(({ service }) => service)
    .sort(compareText);
  const takesConnections = (service: string) =>
    state.services.get(service)?.endpointsReady &&
    state.allocations.view(service)?.ports.some(({ protocol }) => protocol === "TCP");
  return services.find(takesConnections) ?? services[0];
}

/** Ends at the first step that fails. Without a Service there is only the step of the sessions. */
export function testSteps(state: ClusterState, pool: string, service: string | undefined): TestStep[] {
  const peers = peersOfPool(state.config, pool);
  const steps = peers.length === 0 ? [] : [sessionStep(state, peers)];
  if (service === undefined) return steps;
  const { addresses: [address = ""] = [], announcers = [], pending: why } = serviceRow(state, service) ?? {};
  if (!address) return [...steps, { step: "address", address, hasPassed: false, why }];
  steps.push({ step: "address", address, hasPassed: true });
  if (announcers.length === 0) steps.push({ step: "unannounced", nodes: [], hasPassed: false, why });
  for (const [step, some] of Map.groupBy(announcers, ({ protocol }) => protocol))
    steps.push({ step, nodes: some.map(({ node }) => node), hasPassed: true });
  return steps;
}

/** A speaker that has not yet reported a new session counts, too. */
function sessionStep(state: ClusterState, peers: readonly string[]): TestStep {
  const isOfPool = ({ peer }: { peer: string }): boolean => peers.includes(peer);
  const sessions = sessionRows(state).filter(isOfPool);
  const unreported = [...expectedSessions(state)].flatMap(([node, expected]) =>
    expected
      .filter(isOfPool)
      .filter(({ peer }) => !sessions.some((one) => one.node === node && one.peer === peer)),
  );
  const down = sessions.filter(({ state }) => state !== "Established");
  const [up, total] = [sessions.length - down.length, sessions.length + unreported.length];
  const errors = down.flatMap(({ lastError }) => lastError ?? []).sort((a, b) => b.at - a.at);
  const failingSince = errors.length === total - up ? errors.at(-1)?.at : undefined;
  return {
    step: "sessions",
    up,
    total,
    error: errors[0],
    failingSince,
    hasPassed: total > 0 && up === total,
  };
}
