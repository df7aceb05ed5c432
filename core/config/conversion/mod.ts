/**
 * Converts a BGPPeer between v1beta1 and v1beta2 without loss: fields that one version lacks are kept in an annotation
 * and restored on the way back, unless an edit of the object contradicts them. In v1beta1 a timer of zero means that it
 * is not set.
 *
 * ```ts
 * const answer = convertObject(object, "metallb.io/v1beta2");
 * if ("failed" in answer) console.error(answer.failed);
 * ```
 */
export { withoutV1beta1Zeros } from "./bgp_peer.ts";
export { convertObject } from "./convert.ts";
