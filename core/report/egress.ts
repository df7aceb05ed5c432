/** Whether a Service's Pods call out from its address (docs/egress.md). */
import {
  type ClusterState,
  compareNames,
  type EgressState,
  egressFault,
  egressFaultKey,
  graceMs,
  type SpeakerState,
  unansweredFlowsMin,
} from "#core/cluster/mod.ts";
import { asksForEgress } from "#core/config/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { sourceAddresses, whyNoEgress } from "#core/traffic/mod.ts";
import { announcedService } from "./expected.ts";
import { clusterOf } from "./nodes.ts";
import type { EgressDetail, EgressNode } from "./shapes/services.ts";

/** The state of the Service's egress, or undefined unless it asks for egress and has an address. */
export function egressOf(state: ClusterState, key: string): EgressDetail | undefined {
  const service = asksForEgress(state.allocations.view(key) ?? {}) && announcedService(state, key);
  if (!service) return undefined;
  const holders = service.view.ingress
    .flatMap((address) => [...state.groups.holdersOf(address)])
    .flatMap((holder) => announcedService(state, holder) ?? []);
  const why = whyNoEgress(service, holders);
  if (why) return { why, nodes: [] };
  const egressNodes = (service.egressNodes ?? []).toSorted(compareNames);
  return { nodes: egressNodes.flatMap((node) => rowsOf(state, key, node, sourceAddresses(service))) };
}

function rowsOf(state: ClusterState, service: string, node: string, addresses: string[]): EgressNode[] {
  const reported = state.speakers.announcers
    .stateOf(node)
    ?.egress?.filter((each) => each.service === service);
  if (reported?.length) return reported.map((each) => rowOf(state, node, each));
  const why = isUnable(state, node) ? reason("egress.no-right", { service, node }) : undefined;
  return addresses.map((address) => ({ node, address, result: why ? "failed" : "unreported", why }));
}

function rowOf(state: ClusterState, node: string, reported: EgressState): EgressNode {
  const { address, pods, ports, flows, answered } = reported;
  const why = egressFault(node, reported);
  // The counts are of the whole address, and stay when the last rule goes.
  const hasRule = pods > 0;
  const result = why ? "failed" : hasRule && answered ? "answered" : "unproven";
  const counts = hasRule && !state.options.isSnapshot && { flows, answered };
  return { node, address, result, why, pods, ports: hasRule ? (ports ?? "kept") : undefined, ...counts };
}

/** A speaker that starts or is being replaced has not said yet what it can do. */
function isUnable(state: ClusterState, node: string): boolean {
  const { speakers } = state;
  const facts = speakers.announcers.stateOf(node)?.facts;
  if (facts) return !facts.hasNetAdmin;
  const all = speakers.all();
  const hasSpeaker = clusterOf(state).living.has(node) || all.some((each) => each.node === node);
  return !hasSpeaker && all.length > 0 && state.hasLasted(speakers.deletedAt, graceMs.speakerStart);
}

/** Whether it is too early to take this fault of a speaker's report for a problem. */
export function isNewFault(state: ClusterState, node: string, address: string, why: Reason): boolean {
  const { speakers } = state;
  const { pod = "" } = speakers.announcers.stateOf(node) ?? {};
  const since = speakers.get(pod)?.egressFaults?.get(egressFaultKey(address, why));
  return since !== undefined && !state.hasLasted(since, graceMs.egress);
}

/** For readers that take a snapshot: without new faults, and with only as much of the counts as gives the same result. */
export function settledEgress(
  state: ClusterState,
  { node, egress }: SpeakerState,
): EgressState[] | undefined {
  return egress?.flatMap((each) => {
    const why = egressFault(node, each);
    const isNew = why && isNewFault(state, node, each.address, why);
    if (isNew && each.why) return [];
    const answered = Math.min(each.answered ?? 0, 1);
    return { ...each, answered, flows: why && !isNew ? unansweredFlowsMin : answered };
  });
}
