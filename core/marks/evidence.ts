import type { ClusterState } from "#core/cluster/mod.ts";

export interface NodeEvidence {
  /** Two speakers find each of them dead, or the only one that is left. */
  readonly dead: ReadonlySet<string>;
  /** More than half of the nodes look dead, so the fault is the network's. Then `dead` is empty. */
  readonly isNetworkFault: boolean;
  /** Exactly half do, so a controller among them may see the opposite. The half without the first node lets the other act first. */
  readonly mustYield: boolean;
}

export function nodeEvidence({ speakers }: ClusterState): NodeEvidence {
  const nodes = new Set(speakers.all().map(({ node }) => node));
  const reports = speakers.announcers
    .states()
    .flatMap(({ node: by, members }) =>
      members.flatMap(({ node, isNodeDead }) => (isNodeDead && nodes.has(node) ? { node, by } : [])),
    );
  const accused = Map.groupBy(reports, ({ node }) => node);
  const isNetworkFault = 2 * accused.size > nodes.size;
  const needed = Math.min(2, nodes.size - accused.size);
  const dead = [...accused].flatMap(([node, all]) =>
    all.filter(({ by }) => !accused.has(by)).length >= needed ? node : [],
  );
  return {
    dead: new Set(isNetworkFault ? [] : dead),
    isNetworkFault,
    mustYield: 2 * accused.size === nodes.size && accused.has([...nodes].sort()[0] ?? ""),
  };
}

/**
 * The others hear its speaker again. That the node no longer counts as dead is not enough: reports may be missing, and a node
 * that boots answers before its kubelet has said that the old Pods are gone.
 */
export function isBack({ speakers }: ClusterState, node: string): boolean {
  const opinions = speakers.announcers
    .states()
    .flatMap(({ node: by, members }) => members.filter((each) => each.node === node && by !== node));
  return opinions.some(({ state }) => state === "alive") && !opinions.some(({ isNodeDead }) => isNodeDead);
}
