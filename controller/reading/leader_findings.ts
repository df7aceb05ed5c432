/*
 * Passes what only the leader can find out, such as another program that overwrites a Service's status, to standbys and commands.
 */
import type { ClusterEvent, ClusterState } from "#core/cluster/mod.ts";
import { createInformer, resources } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { type PublishedReports, parsePublishedReports, reportsAnnotation } from "./published_reports.ts";

/** Converts the leader's published findings to events for this process's cluster state. */
export function leaderFindings(state: ClusterState, published: PublishedReports | undefined): ClusterEvent[] {
  const writers = new Map(published?.otherWriters);
  const services = new Set([...state.otherWriters.keys(), ...writers.keys()]);
  const failures = published && {
    pod: published.by,
    stoppedFeatures: published.stoppedFeatures,
    skippedServices: published.skippedServices,
  };
  const failure = published?.notificationFailure;
  return [
    { type: "leaderFailures", failures },
    { type: "apiAddress", findings: published?.apiAddress ?? [] },
    { type: "helmValues", ...published?.helmValues },
    ...(failure === state.latest("notifications")?.failure
      ? []
      : [{ type: "notifications", failure } as const]),
    ...Array.from(
      services,
      (service): ClusterEvent => ({ type: "otherWriter", service, why: writers.get(service) }),
    ),
  ];
}

/** Follows the published findings until the signal aborts, so that a standby's console shows them too. */
export function followLeaderFindings({ client, namespace, loop, log, clock, signal }: Context): void {
  const send = (annotation: string | undefined): void => {
    if (signal.aborted) return;
    for (const event of leaderFindings(loop.state, parsePublishedReports(annotation))) loop.send(event);
  };
  createInformer(client, {
    ...{ namespace, log, clock, signal },
    resource: resources.configurationStates,
    fieldSelector: "metadata.name=controller",
    project: ({ metadata }) => metadata.annotations?.[reportsAnnotation] ?? "",
  }).subscribe({ changed: send, removed: () => send(undefined) });
}
