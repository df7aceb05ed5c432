import { formatAddress } from "#core/net/mod.ts";
import { dialTcp, SystemError } from "#io/mod.ts";
import type { PeerTarget } from "./types.ts";

/** How a host reacts to a connection to one of its ports. */
export type Answer = "accepts" | "refuses" | "silent";

/** Long enough for one SYN to be sent again. */
const probeTimeMs = 1_500;

/** RFC 863: a port on which hardly any host listens. A running host answers with a reset. */
const otherPort = 9;

/**
 * The likely reason for unanswered SYNs. Linux and routers silently drop a segment whose TCP MD5 signature is wrong,
 * missing or unexpected (RFC 2385 §2), but answer everything else.
 */
export async function explainSilence(peer: PeerTarget): Promise<string | undefined> {
  if (peer.isTtlSecured) {
    // With TTL security the kernel drops answers whose TTL is below 255, so the port is tried again without it.
    const answer = await probe(peer, peer.port, peer.password);
    if (answer !== "silent") return answer === "accepts" ? lowTtlText : notListeningText;
  }
  const unsigned = peer.password === undefined ? "silent" : await probe(peer, peer.port);
  const host = unsigned === "silent" ? await probe(peer, otherPort) : unsigned;
  return silenceText(peer.password !== undefined, unsigned, host);
}

export const lowTtlText =
  "the router answers with a TTL below 255, and metallb.io/ttl-security drops such packets: turn on TTL security (GTSM) for this node on the router too, or look for another router in between";
const notListeningText = "nothing listens there: the connection is refused";

/** `unsigned`: the answer of the BGP port without our password; `host`: that of another port. */
export function silenceText(hasPassword: boolean, unsigned: Answer, host: Answer): string | undefined {
  if (unsigned === "accepts")
    return "the router accepts connections without a password, but one is set here: it likely has no TCP MD5 password for this node";
  if (unsigned === "refuses") return "nothing listens there: without the password the connection is refused";
  if (host === "silent") return undefined;
  return hasPassword
    ? "the host answers, but not with this TCP MD5 password: the router likely has a different one"
    : "the host answers, but its BGP port does not: the router likely requires a TCP MD5 password, and none is set here";
}

/** Whether a new connection that is signed with the peer's password comes up. */
export async function acceptsPassword(peer: PeerTarget): Promise<boolean> {
  return (await probe(peer, peer.port, peer.password)) === "accepts";
}

async function probe(peer: PeerTarget, port: number, md5Key?: string): Promise<Answer> {
  const zone = peer.interface === undefined ? "" : `%${peer.interface}`;
  try {
    const { fd } = await dialTcp({
      address: `${formatAddress(peer.address)}${zone}`,
      port,
      ttl: 255,
      timeoutMs: probeTimeMs,
      md5Key,
      sourceAddress: peer.sourceAddress && formatAddress(peer.sourceAddress),
      device: peer.vrf,
    });
    const socket = await Bun.connect({ fd, socket: { data() {} } } as unknown as Bun.TCPSocketConnectOptions);
    socket.terminate();
    return "accepts";
  } catch (error) {
    return error instanceof SystemError && error.code === "ECONNREFUSED" ? "refuses" : "silent";
  }
}
