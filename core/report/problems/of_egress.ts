/** Pods that should call out from their Service's address, and do not. */

import { byService, type ClusterState, compareNames } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { isProblemCode, problemTable, type Subject } from "#core/problem/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { egressOf, isNewFault } from "../egress.ts";
import { namedNodes } from "../speakers.ts";
import { type Detected, grouped, inOrder } from "./detected.ts";

const egressFaults = byService((state, { key: service }) => {
  const { why, nodes } = egressOf(state, service) ?? {};
  if (why) return detected(service, why);
  return nodes?.flatMap(({ node, address, why }) =>
    why && !isNewFault(state, node, address, why) ? detected(service, why, node) : [],
  );
});

/** What may be intended is one problem for each Service. The rest has its cause on the nodes, and is one for all. */
export function egressProblems(state: ClusterState): Detected[] {
  const found = inOrder(egressFaults(state)).flat();
  const causeOf = ({ code, subject }: Detected): string =>
    problemTable[code].mayBeIntended ? `${code} ${subject.name}` : code;
  return grouped(found, causeOf).map(joined);
}

/** The text is that of the first, and names all nodes for which it is true. */
function joined(all: [Detected, ...Detected[]]): Detected {
  const [first] = all;
  if (!first.why || !first.nodes) return first;
  const nodesOf = (some: Detected[]): string[] =>
    [...new Set(some.flatMap(({ nodes = [] }) => nodes))].sort(compareNames);
  const { code, params } = first.why;
  const alike = all.filter(({ why }) => isEqual({ ...why?.params, node: params.node }, params));
  const why = { code, params: { ...params, node: namedNodes(nodesOf(alike)) } };
  return { ...first, why, nodes: nodesOf(all) };
}

function detected(service: string, why: Reason, node?: string): Detected[] {
  const subject: Subject = { kind: "Service", name: service };
  const blamed = why.params.announcer ?? node;
  const causes: Subject[] = blamed === undefined ? [] : [subject, { kind: "Node", name: String(blamed) }];
  const nodes = node === undefined ? undefined : [node];
  return isProblemCode(why.code) ? [{ code: why.code, subject, why, nodes, causes }] : [];
}
