import type { BgpPeer } from "#core/config/mod.ts";
import type { PeerSettings } from "./types.ts";

/** Settings for a node's BGPPeers. A peer with only an interface (unnumbered) has no address: the BGP speaker finds it. */
export function peerSettings(peers: readonly BgpPeer[]): PeerSettings[] {
  return peers.flatMap((peer) => {
    const peerASN = peer.peerASN ?? peer.dynamicASN;
    if (peerASN === undefined) return [];
    return {
      name: peer.name,
      port: peer.peerPort,
      myASN: peer.localASN ?? peer.myASN,
      peerASN,
      address: peer.peerAddress,
      interface: peer.interface,
      connection: peer.connection,
      isTtlSecured: peer.isTtlSecured,
      gracefulShutdownMs: peer.gracefulShutdownMs,
      longLivedStaleSeconds: peer.longLivedStaleSeconds,
      sourceAddress: peer.sourceAddress,
      routerID: peer.routerID,
      holdTimeMs: peer.holdTimeMs,
      keepaliveTimeMs: peer.keepaliveTimeMs,
      connectTimeMs: peer.connectTimeMs,
      password: peer.password,
      vrf: peer.vrf,
      bfdProfile: peer.bfdProfile,
      routeImport: peer.routeImport,
      dualStackAddressFamily: peer.dualStackAddressFamily || undefined,
      enableGracefulRestart: peer.enableGracefulRestart || undefined,
    };
  });
}
