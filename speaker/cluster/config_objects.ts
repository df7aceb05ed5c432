import { drainAnnotation, parseDrain } from "#core/cluster/mod.ts";
import {
  type BgpPeer,
  type ConfigIssue,
  type ConfigResources,
  overridePeers,
  selectsNode,
} from "#core/config/mod.ts";
import type { NodeView } from "#core/ipam/mod.ts";
import {
  type ConfigKind,
  type ConfigObject,
  configKinds,
  configObjects,
  onAnyChange,
  type SpeakerCaches,
} from "#k8s/mod.ts";

/** Calls back after a change of any configuration object. */
export function onConfigChange(cluster: SpeakerCaches, listener: () => void): void {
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
}

/** Calls back when the node appears, or its labels or annotations change. */
export function onRelabelled({ nodes }: SpeakerCaches, nodeName: string, listener: () => void): void {
  nodes.subscribe({
    changed(after, before) {
      if (after.name !== nodeName) return;
      const of = (node: typeof before) => [node?.labels, node?.annotations];
      if (!Bun.deepEquals(of(after), of(before))) listener();
    },
    removed() {},
  });
}

/** Issues of objects that concern the node. As in MetalLB since 0.16, peers and BGP advertisements may not. */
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

/** Issues in the node's own annotations. */
export function issuesOfNode(node: NodeView, peers: readonly BgpPeer[]): ConfigIssue[] {
  const { issues } = overridePeers(peers, node);
  const drain = parseDrain(node.annotations ?? {});
  if (!("wrong" in drain)) return issues;
  const path = `metadata.annotations["${drainAnnotation}"]`;
  return [...issues, { kind: "Node", name: node.name, path, code: "node.drain", message: drain.wrong }];
}

/** The objects in the form that `parseConfig` takes. */
export function configResources(
  cluster: SpeakerCaches,
  nodeName: string,
): Record<ConfigKind, ConfigObject[]> & ConfigResources {
  const { secrets } = cluster;
  const node = cluster.nodes.get(nodeName);
  return {
    ...configObjects(cluster),
    // Conflicts on other nodes do not matter here.
    ...(node && { nodes: [node] }),
    secrets: secrets.synced
      ? [...secrets.values()]
      : { unreadable: secrets.lastError ?? "they have not been listed yet" },
  };
}
