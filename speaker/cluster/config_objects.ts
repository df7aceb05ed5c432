/*
 * Helpers for reading the configuration on one node: when it may have changed, and which validation errors (issues)
 * concern that node.
 */
import { drainAnnotation, parseDrain } from "#core/cluster/mod.ts";
import { type BgpPeer, type ConfigIssue, overridePeers, selectsNode } from "#core/config/mod.ts";
import type { NodeView } from "#core/ipam/mod.ts";
import { configKinds, onAnyChange, type SpeakerCaches } from "#k8s/mod.ts";

/** Calls back after a change of any configuration object, or of the node's labels or annotations. */
export function onConfigChange(cluster: SpeakerCaches, nodeName: string, listener: () => void): void {
  for (const kind of configKinds) {
    onAnyChange(cluster[kind], listener);
    // A kind that could not be listed may turn out not to exist.
    cluster[kind].onConnection(listener);
  }
  cluster.secrets.onConnection(listener);
  cluster.secrets.subscribe({
    // Other Secrets of the namespace, such as Helm's, do not matter here.
    changed: (after, before) => {
      if (!Bun.deepEquals(after, before)) listener();
    },
    removed: listener,
  });
  cluster.nodes.subscribe({
    // The node's labels decide which conflicts apply to it.
    changed(after, before) {
      const of = (node: typeof before) => [node?.labels, node?.annotations];
      if (after.name === nodeName && !Bun.deepEquals(of(after), of(before))) listener();
    },
    removed() {},
  });
}

/**
 * Returns the issues that concern the node. As in MetalLB since 0.16, those of peers and BGP advertisements that do not
 * select the node are left out.
 */
export function issuesOn(
  nodeName: string,
  cluster: SpeakerCaches,
  issues: readonly ConfigIssue[],
): ConfigIssue[] {
  const labels = cluster.nodes.get(nodeName)?.labels ?? {};
  const nodeBound = new Map(
    [...cluster.peers.values(), ...cluster.bgpAdvertisements.values()].map((object) => [
      `${object.kind}/${object.metadata.name}`,
      object,
    ]),
  );
  return issues.filter(({ kind, name }) => {
    const object = nodeBound.get(`${kind}/${name}`);
    return !object || selectsNode(object, labels);
  });
}

/** Returns the issues in the node's own annotations. */
export function issuesOfNode(node: NodeView, peers: readonly BgpPeer[]): ConfigIssue[] {
  const { issues } = overridePeers(peers, node);
  const drain = parseDrain(node.annotations ?? {});
  if (!("wrong" in drain)) return issues;
  const path = `metadata.annotations["${drainAnnotation}"]`;
  return [...issues, { kind: "Node", name: node.name, path, code: "node.drain", message: drain.wrong }];
}
