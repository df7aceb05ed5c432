import { reason } from "#core/reason/mod.ts";
import type { Annotated, Annotation } from "./annotations/annotation.ts";
import type { PeerOverride } from "./annotations/lists.ts";
import { nodeAnnotations } from "./annotations/table.ts";
import { quote } from "./field_reader.ts";
import { issuesOf } from "./object_issues.ts";
import type { BgpPeer, ConfigIssue } from "./types.ts";

/**
 * The peers with the fields that the Node's annotations replace, so that one BGPPeer works for racks with different
 * routers or AS numbers. A malformed entry is reported and ignored, so the BGPPeer's own value applies.
 */
export function overridePeers(
  declared: readonly BgpPeer[],
  node: Annotated & { readonly name: string },
): { peers: BgpPeer[]; issues: ConfigIssue[] } {
  const { issues, report } = issuesOf({ kind: "Node", metadata: { name: node.name } });
  let peers = [...declared];

  function override<Value>(
    annotation: Annotation<PeerOverride<Value>[] | undefined>,
    withValue: (peer: BgpPeer, value: Value) => BgpPeer,
  ): void {
    const values = new Map<string, Value>();
    for (const { text, peer: name, value } of annotation.check(node, "node", report) ?? []) {
      if (name === "" || peers.some((peer) => peer.name === name)) values.set(name, value);
      else {
        const why = reason("rule.annotation-unknown-peer", { entry: quote(text), name });
        report(annotation.path, "node.annotation-unknown-peer", why);
      }
    }
    peers = peers.map((peer) => {
      const value = values.get(peer.name) ?? values.get("");
      return value === undefined ? peer : withValue(peer, value);
    });
  }

  override(nodeAnnotations.myASN, ({ localASN: _, ...peer }, myASN) => ({ ...peer, myASN }));
  override(nodeAnnotations.peerASN, ({ dynamicASN: _, ...peer }, peerASN) => ({ ...peer, peerASN }));
  override(nodeAnnotations.peerAddress, ({ interface: _, sourceAddress, ...peer }, peerAddress) => ({
    ...peer,
    peerAddress,
    // A source address of the other family belonged to the replaced address.
    ...(sourceAddress?.family === peerAddress.family && { sourceAddress }),
  }));
  override(nodeAnnotations.sourceAddress, (peer, sourceAddress) => ({ ...peer, sourceAddress }));
  override(nodeAnnotations.routerID, (peer, routerID) => ({ ...peer, routerID }));
  return { peers, issues };
}
