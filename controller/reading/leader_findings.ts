import type { ClusterEvent, ClusterState } from "#core/cluster/mod.ts";
import { createInformer, resources } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { type PublishedReports, parsePublishedReports, reportsAnnotation } from "./published_reports.ts";

/** The findings that only the leader can make, as events for another reader of the cluster. */
export function leaderFindings(state: ClusterState, published: PublishedReports | undefined): ClusterEvent[] {
  const writers = new Map(published?.otherWriters);
  const services = new Set([...state.otherWriters.keys(), ...writers.keys()]);
  const failures = published && {
    pod: published.by,
    stoppedFeatures: published.stoppedFeatures,
    skippedServices: published.skippedServices,
  };
  return [
    { type: "leaderFailures", failures },
    { type: "apiAddress", findings: published?.apiAddress ?? [] },
    ...Array.from(
      services,
      (service): ClusterEvent => ({ type: "otherWriter", service, why: writers.get(service) }),
    ),
  ];
}

/** Lets a standby's console show them too, until the signal aborts. */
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
