import type { NodeFacts } from "#core/cluster/mod.ts";
import { type BucketNode, type BucketTable, bucketTable, nodesWithConnections } from "#core/traffic/mod.ts";
import type { View } from "../part.ts";

export type NodesView = View<"nodeFacts" | "paths" | "forwardingNodes" | "joiningNodes">;

/** This node, and the nodes on one link to which it can forward packets. */
export interface LinkGroup {
  readonly nodes: readonly NodeFacts[];
  readonly gateways: ReadonlyMap<string, string | undefined>;
}

/** Returns the group on the link of an address. Addresses of one link get the same object. */
export type LinkGroups = (address: string) => LinkGroup;

/** Takes a snapshot of the nodes among which the part "serve-from" can divide clients. */
export function linkGroups(view: NodesView): LinkGroups {
  const { nodeFacts, paths, forwardingNodes, joiningNodes, settings } = view;
  const serving = nodeFacts
    .filter(({ name }) => name === settings.nodeName || forwardingNodes?.has(name))
    .map((node) => (joiningNodes.has(node.name) ? withoutWeight(node) : node));
  const byLink = new Map<string, LinkGroup>();
  return (address) =>
    byLink.getOrInsertComputed(paths.linkOf(address), () => {
      const gateways = new Map(serving.map(({ name }) => [name, paths.gatewayTo(name, address)]));
      const nodes = serving.filter(
        ({ name }) => name === settings.nodeName || gateways.get(name) !== undefined,
      );
      return { nodes: nodes.sort((a, b) => (a.name < b.name ? -1 : 1)), gateways };
    });
}

/** A node gets weight only with the fact `passesOn`, which says that it forwards packets. */
function withoutWeight(node: NodeFacts): NodeFacts {
  return node.facts ? { ...node, facts: { ...node.facts, passesOn: undefined } } : node;
}

/** Returns a table of these nodes of the group. By default it lists all nodes, without weights. */
export function tableOf(
  group: LinkGroup,
  isSticky: boolean,
  nodes: readonly BucketNode[] = nodesWithConnections([], group.nodes),
): BucketTable {
  const withGateways = nodes.map((each) => ({ ...each, gateway: group.gateways.get(each.node) }));
  return bucketTable(withGateways, isSticky);
}
