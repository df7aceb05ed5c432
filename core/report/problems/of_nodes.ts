/** Problems of the controller, the speakers, their nodes and the addresses there. */

import {
  byService,
  type ClusterState,
  type ComponentName,
  compareNames,
  effectOfMissingRight,
  graceMs,
  hasStoppedPolling,
  hidesSafeMode,
  isUnderMaintenance,
  type MissingRight,
  pollingFeature,
  servingNodes,
} from "#core/cluster/mod.ts";
import { interfaceTo } from "#core/config/mod.ts";
import { formatAddress, parseAddresses } from "#core/net/mod.ts";
import { isProblemCode, type Subject } from "#core/problem/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { addressesOnNodes } from "../addresses_on_nodes.ts";
import { blockedPaths, whyRulesFail } from "../connections.ts";
import { lossOf, whyLost } from "../dead_pods.ts";
import { failingNodes, lossyServices, podNetworkFault, servicesFailingAlone } from "../delivery.ts";
import { announcedService, expectedAnswer, whyConflict } from "../expected.ts";
import { clusterOf, parseFacts } from "../nodes.ts";
import { nodesAllowedOff, offNodes } from "../off_nodes.ts";
import { sharedMacs } from "../shared_macs.ts";
import { whyNotPassing } from "../shares.ts";
import { downNodes, membership, namedNodes, nodesWithReadyPod, silentSpeakers } from "../speakers.ts";
import { type Detected, type Detector, grouped, inOrder, problemOf } from "./detected.ts";
import { featureSubject } from "./of_bugs.ts";
import { announcingNodes, unreachableServices } from "./reach.ts";

export const nodeDetectors: readonly Detector[] = [
  ofController,
  missingRights,
  ofSpeakers,
  secretFaults,
  outdatedFiles,
  runningAgain,
  deadPods,
  safetyLimit,
  notDelivering,
  lossy,
  conflicts,
  gatewaysOfServices,
  proxyRouters,
  clonedNodes,
  failingRules,
  cannotAvoidDeadPods,
  notPassing,
  droppingPaths,
];

const memberlistKey: Subject = { kind: "Cluster", name: "memberlist key" };

const everySpeaker: Subject = { kind: "Cluster", name: "all speakers" };

function node(name: string): Subject {
  return { kind: "Node", name };
}

function ofController({
  contact: { cachedSince: since, problem: text },
  allocations,
}: ClusterState): Detected[] {
  const found: Detected[] = [];
  if (since !== undefined)
    found.push({ code: "api.away", subject: { kind: "Cluster", name: "Kubernetes API" }, since, text });
  if (allocations.isHolding) found.push(problemOf("pool.all-vanished", { kind: "IPAddressPool", name: "" }));
  return found;
}

const missingRightCodes = {
  critical: "right.missing",
  warning: "right.missing-minor",
  info: "right.missing-optional",
} as const;

/** One for each right, also if many speakers lack it. The right that safe mode needs has problems of its own. */
function missingRights({ contact, speakers }: ClusterState): Detected[] {
  const missing = (part: ComponentName, who: string, denial: MissingRight): Detected => {
    const { verb, resource, since } = denial;
    const { why, severity } = effectOfMissingRight(part, denial);
    return {
      code: missingRightCodes[severity],
      subject: { kind: "Cluster", name: `${verb} ${resource}` },
      why: reason(why, { part: who, verb, resource }),
      since,
    };
  };
  const reported = speakers.announcers
    .states()
    .flatMap(({ node, denials = [] }) => denials.map((denial) => ({ ...denial, node })))
    .filter((denial) => !hidesSafeMode(denial))
    .sort((a, b) => a.since - b.since);
  return [
    ...contact.denials
      .filter((denial) => !hidesSafeMode(denial))
      .map((denial) => missing("controller", "controller", denial)),
    ...grouped(reported, ({ verb, resource }) => `${verb} ${resource}`).map((all) =>
      missing("speaker", `speaker ${namedNodes(all.map(({ node }) => node))}`, all[0]),
    ),
  ];
}

function ofSpeakers(state: ClusterState): Detected[] {
  const dead = downNodes(state);
  const ready = nodesWithReadyPod(state);
  const overloaded = new Set(
    state.speakers.announcers.states().flatMap(({ overloadedNodes = [] }) => overloadedNodes),
  );
  // At the first start, all speakers wait for the controller to create their Secret.
  const mayWait = !state.speakers.all().some(({ pod }) => pod.ready);
  const hasController = state.latest("ownPods")?.controllers.some((pod) => pod.ready);
  const awaited: Subject[] = mayWait
    ? [{ kind: "Cluster", name: hasController ? "create secrets" : "controller" }]
    : [];
  const keys = otherKeys(state);
  const withKeyFault = new Set(keys.flatMap(({ node, others }) => [node, ...others]));
  const silent = silentSpeakers(state).filter((speaker) => !offNodes(state).has(speaker.node));
  const found = [
    ...silent.map(({ node: name, problem: text, at: since }): Detected => {
      if (hasStoppedPolling(state))
        return {
          code: "speaker.silent",
          subject: node(name),
          text,
          since,
          causes: [featureSubject(pollingFeature)],
        };
      const guess = ready.has(name) ? reason("speaker.ready-but-silent") : undefined;
      const hint = overloaded.has(name) ? reason("overload.speaker-silent") : guess;
      const down = isUnderMaintenance(state.nodes.get(name)) ? "node.down-drained" : "node.down";
      const why = dead.has(name) ? reason(down, { node: name }) : hint;
      return {
        code: "speaker.silent",
        subject: node(name),
        why,
        text,
        since,
        causes: [node(name), ...awaited, everySpeaker],
      };
    }),
    ...membership(state).ringBlocked.map((blocked) => problemOf("ring.blocked", node(blocked.node), blocked)),
    ...(state.latest("livingKubelets")?.nodes ?? []).map((name) =>
      problemOf("node.isolated", node(name), { node: name }),
    ),
    ...[...state.nodeVerdicts.keys()]
      .filter((name) => state.nodeVerdicts.get(name)?.state === "isolated")
      .sort(compareNames)
      .map((name) => problemOf("ring.cut-off", node(name), { node: name })),
  ];
  const all = state.speakers.all();
  const isCutOff =
    all.length > 1 && !hasStoppedPolling(state) && all.every((each) => each.silent && each.pod.ready);
  return [
    ...(isCutOff && silent.length > 0 ? [problemOf("speaker.all-silent", everySpeaker)] : []),
    ...keys
      .slice(0, 1)
      .map(({ node, others }) =>
        problemOf("ring.other-key", memberlistKey, { node, nodes: namedNodes(others) }),
      ),
    ...found.map((problem) =>
      withKeyFault.has(problem.subject.name)
        ? { ...problem, causes: [...(problem.causes ?? []), memberlistKey] }
        : problem,
    ),
  ];
}

/** The speakers that cannot read some others. The first is on the larger side. */
function otherKeys({ speakers }: ClusterState): { node: string; others: string[] }[] {
  return speakers.announcers
    .states()
    .map(({ node, members }) => ({
      node,
      others: members.flatMap((each) => (each.hasOtherKey ? each.node : [])),
    }))
    .filter(({ others }) => others.length > 0)
    .sort((a, b) => a.others.length - b.others.length || compareNames(a.node, b.node));
}

/** The annotation would hide the node's next failure. */
function runningAgain(state: ClusterState): Detected[] {
  return nodesAllowedOff(state)
    .filter((name) => state.speakers.announcers.stateOf(name) && !offNodes(state).has(name))
    .map((name) => problemOf("node.not-off", node(name), { node: name }));
}

/** One problem for all speakers, because they watch the same Secret. */
function secretFaults({ speakers }: ClusterState): Detected[] {
  const all = speakers.announcers
    .states()
    .flatMap(({ node, secretFault }) => (secretFault ? { node, ...secretFault } : []))
    .sort((a, b) => compareNames(a.node, b.node));
  return all.slice(0, 1).map(({ name, difference }) => {
    const params = { secret: name, nodes: namedNodes(all.map((each) => each.node)) };
    return { ...problemOf(`ring.secret-${difference}`, memberlistKey, params), causes: [memberlistKey] };
  });
}

/** One problem for each file, because all speakers mount it from one ConfigMap. */
function outdatedFiles({ speakers }: ClusterState): Detected[] {
  const all = speakers.announcers
    .states()
    .flatMap(({ node, changedFiles = [] }) => changedFiles.map((file) => ({ node, file })))
    .sort((a, b) => compareNames(a.file, b.file));
  return grouped(all, ({ file }) => file).map((same) => {
    const [{ file }] = same;
    const nodes = namedNodes(same.map((each) => each.node));
    return problemOf("speaker.file-changed", { kind: "Cluster", name: file }, { file, nodes });
  });
}

/** One problem for all pairs, because they mostly have one cause. A node whose rules fail has a problem of its own. */
function droppingPaths(state: ClusterState): Detected[] {
  const nodes = clusterOf(state).nodes.filter(({ facts }) => facts?.passesOn);
  const all = blockedPaths(nodes.toSorted((a, b) => compareNames(a.name, b.name)));
  const count = new Set(all.map(({ from, to }) => [from, to].sort().join())).size;
  const [first] = all;
  if (!first) return [];
  const causes = [first.from, first.to]
    .filter((name) => all.every(({ from, to }) => name === from || name === to))
    .map(node);
  return [{ ...problemOf("connections.path-blocked", node(first.from), { ...first, count }), causes }];
}

const losses = byService((state, { key: service }) => {
  const loss = lossOf(state, service);
  return loss?.percent && !unreachableServices(state).has(service) ? { service, ...loss } : undefined;
});

/** One problem for all Services, because the cause is on the nodes. */
function deadPods(state: ClusterState): Detected[] {
  const losing = inOrder(losses(state));
  const [first] = [...new Set(losing.flatMap(({ deadNodes }) => deadNodes))].sort(compareNames);
  if (first === undefined) return [];
  const services = losing.map(({ service }) => service);
  return [{ code: "pods.on-dead-node", subject: node(first), why: whyLost(losing), services }];
}

function safetyLimit(state: ClusterState): Detected[] {
  const { heldBack = [] } = state.latest("settingNotReady") ?? {};
  if (heldBack.length === 0) return [];
  const subject: Subject = { kind: "Cluster", name: "safety limit" };
  return [problemOf("pods.safety-limit", subject, { nodes: namedNodes(heldBack) })];
}

function notDelivering(state: ClusterState): Detected[] {
  const found = failingNodes(state).map(({ node: name, why, since }): Detected => {
    return { code: "delivery.failed", subject: node(name), why, since, causes: [node(name)] };
  });
  const podNetwork = podNetworkFault(state);
  if (podNetwork) {
    const { why } = podNetwork;
    found.push({ code: "delivery.pod-network", subject: { kind: "Cluster", name: "Pod network" }, why });
  }
  const { deaf = [], alone = [] } = Object.groupBy(servicesFailingAlone(state), ({ why }) =>
    why.code === "delivery.deaf" ? "deaf" : "alone",
  );
  for (const [{ why, nodes: [name = ""] = [] }] of grouped(deaf, ({ nodes }) => nodes?.[0]))
    found.push({ code: "delivery.deaf", subject: node(name), why, causes: [node(name)] });
  for (const { service: name, why, nodes = [] } of alone)
    if (!podNetwork?.services.has(name) && !unreachableServices(state).has(name))
      found.push({
        code: isProblemCode(why.code) ? why.code : "delivery.service-failed",
        subject: { kind: "Service", name },
        why,
        causes: nodes.map(node),
      });
  return found;
}

/** One problem for each pair of nodes, or else for each Service. */
function lossy(state: ClusterState): Detected[] {
  const all = lossyServices(state).filter(({ service }) => !unreachableServices(state).has(service));
  all.sort((a, b) => compareNames(a.service, b.service));
  return grouped(all, ({ service, nodes }) => nodes?.join() ?? service).map((same): Detected => {
    const [{ service: name, why, nodes = [] }] = same;
    const [first] = nodes;
    const services = same.map(({ service }) => service);
    if (first !== undefined)
      return { code: "delivery.nodes-apart", subject: node(first), why, services, causes: nodes.map(node) };
    const serving = servingNodes(announcedService(state, name)?.endpoints ?? []);
    const causes = [...serving, ...announcingNodes(state, name)].map(node);
    return { code: "delivery.partly", subject: { kind: "Service", name }, why, services, causes };
  });
}

/** Addresses that several nodes answer for, and those that another host or a node's kernel has. */
function conflicts(state: ClusterState): Detected[] {
  const { announcers } = state.speakers;
  const address = (name: string): Subject => ({ kind: "Address", name });
  return [
    ...[...state.contested]
      .filter(([, since]) => state.hasLasted(since, graceMs.twoAnnouncers))
      .map(([name, since]) => {
        const nodes = announcers.answeringFor(name).sort(compareNames).join(", ");
        return {
          ...problemOf("conflict.two-nodes", address(name), { nodes }),
          since,
          causes: [memberlistKey],
        };
      }),
    ...announcers.conflicts().map((conflict): Detected => {
      const { phase, since, address: name } = conflict;
      return { code: `conflict.${phase}`, subject: address(name), why: whyConflict(conflict), since };
    }),
    ...[...new Set(addressesOnNodes(state).values())].flatMap(({ code, params }) => {
      const subject: Subject =
        code === "conflict.on-node"
          ? address(String(params.address))
          : { kind: "Cluster", name: String(params.interface) };
      return isProblemCode(code) ? problemOf(code, subject, params) : [];
    }),
  ];
}

/** The addresses of Services that are the gateway of the node that should announce them. */
function gatewaysOfServices(state: ClusterState): Detected[] {
  const gateways = new Set(state.speakers.announcers.states().flatMap(({ gateways = [] }) => gateways));
  return [...gateways].flatMap((name) => {
    const { why } = state.groups.isHeld(name) ? expectedAnswer(state, name) : {};
    return why?.code === "conflict.gateway" ? problemOf(why.code, { kind: "Address", name }, why.params) : [];
  });
}

/** One problem for each pool, because a proxy answers for all of its addresses. */
function proxyRouters({ speakers: { announcers }, allocations, groups }: ClusterState): Detected[] {
  const all = announcers.proxyAnswers().flatMap((answer) => {
    const [service = ""] = groups.holdersOf(answer.address);
    const pool = allocations.announced(service)?.pool;
    return pool === undefined ? [] : { ...answer, pool };
  });
  return grouped(all, ({ pool }) => pool).map(([{ pool, mac, node, interface: card }]) => {
    const { gateways = [], facts } = announcers.stateOf(node) ?? {};
    const interfaces = facts ? parseFacts(facts).interfaces : [];
    const gateway = parseAddresses(gateways).find((address) => interfaceTo({ address }, interfaces) === card);
    const params = { mac, gateway: gateway ? formatAddress(gateway) : card };
    return problemOf("conflict.proxy-arp", { kind: "IPAddressPool", name: pool }, params);
  });
}

/** The switch sends the frames for a MAC to the node that used it last. */
function clonedNodes(state: ClusterState): Detected[] {
  return Array.from(sharedMacs(state), ([mac, nodes]) => {
    const services = [...state.groups.services()].filter((service) =>
      announcingNodes(state, service).some((each) => nodes.includes(each)),
    );
    return {
      ...problemOf("node.shared-mac", node(nodes[0] ?? ""), { nodes: namedNodes(nodes), mac }),
      services: services.length > 0 ? services.sort(compareNames) : undefined,
    };
  });
}

/** One problem for all nodes, because they mostly have the same kernel. */
function cannotAvoidDeadPods({ speakers }: ClusterState): Detected[] {
  const all = speakers.announcers
    .states()
    .filter(({ netAdmin }) => netAdmin?.deadPodsError && !netAdmin.problem && !netAdmin.ebpfProxy)
    .sort((a, b) => compareNames(a.node, b.node));
  const [first] = all;
  if (!first?.netAdmin?.deadPodsError) return [];
  const nodes = namedNodes(all.map((each) => each.node));
  return [problemOf("pods.cannot-avoid", node(first.node), { nodes, problem: first.netAdmin.deadPodsError })];
}

/** A proxy or a kernel that keeps no connections is no problem while the takeover waits for a silent node. */
function failingRules({ speakers }: ClusterState): Detected[] {
  return speakers.announcers.states().flatMap((report) => {
    if (report.takeover?.delayMs && report.netAdmin?.problem === undefined) return [];
    const why = whyRulesFail(report);
    return why && isProblemCode(why.code) ? problemOf(why.code, node(report.node), why.params) : [];
  });
}

const withoutPassing = byService((state, { key: name }) => {
  const why = whyNotPassing(state, name);
  return why && problemOf("connections.no-passing", { kind: "Service", name }, why.params);
});

/** One problem for all Services, because the cause is on the nodes. */
function notPassing(state: ClusterState): Detected[] {
  return inOrder(withoutPassing(state)).slice(0, 1);
}
