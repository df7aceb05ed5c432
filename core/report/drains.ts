/** Says whether a drained node is safe to reboot, and if not, why new connections can still arrive there. */
import { type ClusterState, compareNames, type SpeakerState } from "#core/cluster/mod.ts";
import { nodeAnnotations } from "#core/config/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { whyCordonKeepsTraffic } from "./cordons.ts";
import { announcedService, expectedAnswer, offeredRoutes } from "./expected.ts";
import { clusterOf } from "./nodes.ts";

/** Why the network still sends new connections to a drained node. The result is undefined if it does not, or if the node is not drained. */
export function whyStillReceiving(state: ClusterState, report: SpeakerState): Reason | undefined {
  const { node } = report;
  const { electorate } = clusterOf(state);
  const own = electorate.node(node);
  const view = state.nodes.get(node);
  const isOnlyCordoned = view?.isCordoned && nodeAnnotations.drain.text(view) === undefined;
  const cordonLimit = isOnlyCordoned ? whyCordonKeepsTraffic(state, node) : undefined;
  if (!own || !(own.isDraining || cordonLimit)) return undefined;
  const addresses = report.announcements
    .filter(({ standsInFor }) => standsInFor === undefined)
    .map(({ address }) => address);
  const routed = report.routes.filter(({ peers }) => peers.length > 0).flatMap(({ services }) => services);
  if (addresses.length + routed.length === 0) return undefined;
  if (cordonLimit && (routed.length > 0 || !own.isDraining)) return cordonLimit;
  if (!electorate.areElectionExtensionsInForce) return reason("drain.unknown-nodes", { node });

  const address = addresses.sort(compareNames).find((each) => expectedAnswer(state, each).node === node);
  if (address) return reason("drain.last-announcer", { node, address });
  const service = routed.sort(compareNames).find((key) => {
    const announced = announcedService(state, key);
    return announced && offeredRoutes(state, announced, own).routes.length > 0;
  });
  return service ? reason("drain.last-route", { node, service }) : reason("drain.moving", { node });
}
