import { reason } from "#core/reason/mod.ts";
import type { Annotated } from "./annotations/annotation.ts";
import { peerAnnotations } from "./annotations/table.ts";
import type { Report } from "./field_reader.ts";
import type { BgpPeer } from "./types.ts";

const { connection, ttlSecurity, gracefulShutdown, longLived, acceptRoutes, acceptRoutesLimit } =
  peerAnnotations;

/** Settings at their default are absent. */
export function parsePeerAnnotations(
  metadata: Annotated,
  peer: Pick<BgpPeer, "ebgpMultiHop" | "enableGracefulRestart" | "vrf">,
  report: Report,
): Pick<
  BgpPeer,
  "connection" | "isTtlSecured" | "gracefulShutdownMs" | "longLivedStaleSeconds" | "routeImport"
> {
  const mode = connection.check(metadata, "peer", report);
  const isTtlSecured = ttlSecurity.check(metadata, "peer", report);
  if (isTtlSecured && peer.ebgpMultiHop) {
    report(ttlSecurity.path, "peer.ttl-security-multihop", reason("rule.ttl-security-multihop"));
  }
  const gracefulShutdownMs = gracefulShutdown.check(metadata, "peer", report);
  const longLivedMs = longLived.check(metadata, "peer", report);
  if (longLivedMs !== undefined && !peer.enableGracefulRestart) {
    report(longLived.path, "peer.long-lived-without-restart", reason("rule.long-lived-without-restart"));
  }
  const filters = acceptRoutes.check(metadata, "peer", report);
  const limit = acceptRoutesLimit.check(metadata, "peer", report);
  if (filters && peer.vrf)
    report(acceptRoutes.path, "peer.accept-routes-vrf", reason("rule.accept-routes-vrf"));
  return {
    routeImport: filters && { filters, limit },
    ...(mode !== "active" && { connection: mode }),
    ...(isTtlSecured && { isTtlSecured }),
    ...(gracefulShutdownMs && { gracefulShutdownMs }),
    ...(longLivedMs !== undefined && { longLivedStaleSeconds: Math.floor(longLivedMs / 1000) }),
  };
}
