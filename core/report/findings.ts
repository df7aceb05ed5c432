import { type ClusterState, computed, graceMs, type OfState } from "#core/cluster/mod.ts";
import {
  type ConfigFinding,
  type ConfigIssue,
  finding,
  isIgnored,
  type LintFacts,
  lint,
  lintWithSilenced,
  type NodeNetwork,
  serviceAnnotations,
} from "#core/config/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";
import { rowOf } from "#core/problem/mod.ts";
import { clusterOf, parseFacts } from "./nodes.ts";
import { grouped } from "./problems/detected.ts";
import { namedNodes } from "./speakers.ts";
import { unmetWishes } from "./unmet_wishes.ts";

/** Where a BGPPeer names the Secret with its password. */
export const secretPath = "spec.passwordSecret.name";

/** Only speakers read Secrets. All other issues that they report are found without them. */
export function speakerIssues(state: ClusterState): { issue: ConfigIssue; nodes: string[] }[] {
  const reported = state.speakers.announcers
    .states()
    .flatMap(({ node, issues }) =>
      issues.filter(({ path }) => path === secretPath).map((issue) => ({ node, issue })),
    );
  const groups = grouped(reported, ({ issue }) => `${issue.kind} ${issue.name} ${issue.message}`);
  return groups.map((same) => ({ issue: same[0].issue, nodes: same.map(({ node }) => node) }));
}

/** Why objects are rejected, by the controller or by speakers. */
export function issuesOf(state: ClusterState): ConfigIssue[] {
  const reported = speakerIssues(state).map(({ issue, nodes }) => ({
    ...issue,
    message: `${issue.message} (said by the speaker of ${namedNodes(nodes)})`,
  }));
  return [...(state.configuration?.issues ?? []), ...reported];
}

/**
 * Findings about the configuration in force. Those that need the speakers' reports are also stored in the pool's status,
 * and are taken from there while a report is missing. A search checks every Service, so their changes show with a delay.
 */
export function lintFindings(state: ClusterState): readonly ConfigFinding[] {
  return linted(state).shown ?? none;
}

/** The warnings that `metallb.io/ignore-findings` hides. */
export function silencedFindings(state: ClusterState): readonly ConfigFinding[] {
  return linted(state).silenced ?? none;
}

const none: readonly never[] = [];
const linted = computed((state) => lintWithSilenced(state.config, lintFacts(state)));

/** The warnings that need the speakers' reports. They do not depend on Services, of which there may be many. */
export const networkFindings: OfState<ConfigFinding[]> = computed((state) =>
  lint(state.config, nodeLintFacts(state)).filter(({ why }) => rowOf(why)?.needsSpeakers),
);

/** Everything that is in force and may not do what was meant. */
export function findingsOf(state: ClusterState): ConfigFinding[] {
  const ofLeader = [
    ...Array.from(state.otherWriters, ([service, why]) => {
      const path = why.code === "service.annotation-removed" ? "metadata.annotations" : "status.loadBalancer";
      return finding("Service", service, path, why);
    }),
    ...(state.latest("apiAddress")?.findings ?? []).map(({ service, why }) =>
      finding("Service", service, serviceAnnotations.endpointsFrom.path, why),
    ),
  ];
  const shown = ofLeader.filter(
    ({ name, why }) => !isIgnored(why, state.allocations.view(name)?.annotations),
  );
  return [...lintFindings(state), ...shown, ...unmetWishes(state)];
}

function lintFacts(state: ClusterState): LintFacts {
  const { decisions, views, unmet } = state.settledServices;
  const services = decisions.map(({ service, addresses, pool }, index) => {
    const view = views[index] as ServiceView;
    const { clusterIPs, labels, annotations, externalTrafficPolicy, selector } = view;
    const hasSelector = Object.keys(selector).length > 0;
    return {
      service,
      addresses,
      pool,
      clusterIPs,
      labels,
      annotations,
      externalTrafficPolicy,
      hasSelector,
      type: view.type,
      unmet: unmet[index],
      foreign: isOfOtherClass(state, view)
        ? {
            loadBalancerClass: view.loadBalancerClass ?? "",
            ingress: view.ingress,
            isUnserved: isUnserved(state, view),
          }
        : undefined,
    };
  });
  return { ...nodeLintFacts(state), services };
}

function isOfOtherClass({ options }: ClusterState, { type, loadBalancerClass = "" }: ServiceView): boolean {
  return type === "LoadBalancer" && loadBalancerClass !== options.loadBalancerClass;
}

/** A command may have been given another class than the speakers have. Their Services are then not its business. */
function isUnserved(state: ClusterState, view: ServiceView): boolean {
  if (view.ingress.length > 0 || view.hasIrregularIngress || view.deletedAtMs !== undefined) return false;
  const isOurs = state.speakers.announcers
    .states()
    .some(({ flags }) => flags?.loadBalancerClass === (view.loadBalancerClass ?? ""));
  return !isOurs && state.isPast(view.creationTimestampMs + graceMs.otherClass);
}

/** The number of Services of type LoadBalancer that metallb-ts ignores because of their class. */
export const otherClassCount: OfState<number> = computed(
  (state) => state.settledServices.views.filter((view) => isOfOtherClass(state, view)).length,
);

const nodeLintFacts = computed((state): LintFacts => {
  const { namespaces, speakers } = state;
  const networks = networksOf(state);
  return {
    networks,
    earlier: networks ? undefined : [...state.storedFindings.values()].flat(),
    // Without the right to list namespaces there are none.
    namespaces: namespaces.size > 0 ? new Map(namespaces) : undefined,
    ignoresExcludeLabel: clusterOf(state).ignoreExcludeLabel,
    terminationGraceMs: Math.min(...speakers.all().map(({ pod }) => pod.terminationGraceMs ?? Infinity)),
    gateways: [...new Set(speakers.announcers.states().flatMap(({ gateways = [] }) => gateways))],
    nodes: [...state.nodes.values()],
  };
});

/** The last report of each node's interfaces; undefined while one is still to come. */
export function networksOf(state: ClusterState): Map<string, NodeNetwork> | undefined {
  const { speakers } = state;
  if (!state.isPast(speakers.deletedAt + graceMs.speakerStart)) return undefined;
  const networks = new Map<string, NodeNetwork>();
  for (const { node, state: last, addedAt } of speakers.all()) {
    if (last?.facts)
      networks.set(node, {
        ...parseFacts(last.facts),
        hasNetAdmin: !!last.netAdmin,
        returnPath: last.returnPath,
      });
    else if (!state.isPast(addedAt + graceMs.firstReport) || clusterOf(state).living.has(node))
      return undefined;
  }
  return networks.size > 0 ? networks : undefined;
}
