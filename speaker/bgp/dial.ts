/*
 * Opens the TCP connection to a BGP peer. If the peer does not answer, it makes test connections to find the likely
 * cause, such as a wrong TCP MD5 password or TTL security, and explains that to the user.
 */
import type { Failure } from "#core/bgp/mod.ts";
import { formatAddress, hostPort, parseAddress } from "#core/net/mod.ts";
import { type Reason, type ReasonCode, reason } from "#core/reason/mod.ts";
import { type DialOptions, dialTcp, SystemError } from "#io/mod.ts";
import { type Connection, TcpConnection } from "./connection.ts";
import { type LocalEnd, localEnd } from "./next_hops.ts";
import type { PeerTarget } from "./peer_settings.ts";

export interface Dialed {
  readonly connection: Connection;
  readonly local: LocalEnd;
  /** How the connection differs from the settings, such as another source address. */
  readonly warning?: string;
}

/**
 * Opens a TCP connection to the peer; rejects with an error whose message can be shown to users. If the peer does not
 * answer, `onSilence` is called once with the likely cause.
 */
export type Dial = (
  peer: PeerTarget,
  signal: AbortSignal,
  onSilence?: (failure: Failure) => void,
) => Promise<Dialed>;

/** A safeguard: the state machine's ConnectRetryTimer gives up earlier. */
const timeoutMs = 120_000;

/**
 * RFC 5082 §3: packets with TTL 255 pass a peer that requires it (GTSM), and also reach a peer that is several hops
 * away. A lower TTL has no advantage.
 */
export const ttl = 255;

/** After this time without an answer the cause is looked for: the second SYN has been sent by then. */
const silentTimeMs = 1_500;
const silentPart = 0.4;

/** Uses our own system calls for options that must be set before the SYN; Bun then adopts the descriptor. */
export const dialPeer: Dial = async (peer, signal, onSilence) => {
  const silentMs = Math.min(silentTimeMs, silentPart * (peer.connectTimeMs ?? Number.POSITIVE_INFINITY));
  const silence = setTimeout(() => onSilence && void explain(peer, onSilence), silentMs);
  try {
    return await connect(peer, signal);
  } catch (error) {
    if (!isForeignSource(error, peer)) throw new Error(failureText(error, peer), { cause: error });
    return await connectFromAnywhere(peer, signal);
  } finally {
    clearTimeout(silence);
  }
};

function pathTo({
  address,
  interface: zone,
  port,
  sourceAddress,
  vrf,
}: PeerTarget): Omit<DialOptions, "timeoutMs"> {
  return {
    address: `${formatAddress(address)}${zone === undefined ? "" : `%${zone}`}`,
    port,
    ttl,
    sourceAddress: sourceAddress && formatAddress(sourceAddress),
    device: vrf,
  };
}

async function connect(peer: PeerTarget, signal: AbortSignal): Promise<Dialed> {
  const minTtl = peer.isTtlSecured ? ttl : undefined;
  const dialed = await dialTcp({ ...pathTo(peer), minTtl, timeoutMs, signal, md5Key: peer.password });
  const localAddress = parseAddress(dialed.localAddress);
  if (!localAddress) throw new Error(`Cannot read the local address "${dialed.localAddress}"`);
  const local = localEnd(localAddress, peer.interface);
  return { connection: await TcpConnection.adopt(dialed.fd), local };
}

/** A cluster may set one source address that not all nodes have. A session from another address is better than none. */
async function connectFromAnywhere(
  { sourceAddress, ...peer }: PeerTarget,
  signal: AbortSignal,
): Promise<Dialed> {
  const foreign = sourceAddress ? formatAddress(sourceAddress) : "";
  const message = `sourceAddress ${foreign} is not an address of this node: the kernel chooses one`;
  try {
    return { ...(await connect(peer, signal)), warning: message };
  } catch (error) {
    throw new Error(`${failureText(error, peer)}; ${message}`, { cause: error });
  }
}

function isForeignSource(error: unknown, { sourceAddress }: PeerTarget): boolean {
  return sourceAddress !== undefined && error instanceof SystemError && error.code === "EADDRNOTAVAIL";
}

async function explain(peer: PeerTarget, onSilence: (failure: Failure) => void): Promise<void> {
  const failure = await explainSilence(peer);
  if (failure) onSilence(failure);
}

/** The likely cause of an error. */
const causes: Readonly<Record<string, string>> = {
  ECONNREFUSED: "nothing listens there, or a filter rejects the connection",
  EHOSTUNREACH: "the address does not answer on its network",
  ENETUNREACH: "this node has no route to it",
  ETIMEDOUT: "no answer",
  ENODEV: "this node has no such VRF device",
  EINVAL: "a link-local address needs its interface",
};

const codesOfErrors: Readonly<Record<string, ReasonCode>> = {
  ECONNREFUSED: "session.refused",
  EHOSTUNREACH: "session.no-route",
  ENETUNREACH: "session.no-route",
  ETIMEDOUT: "session.no-answer",
};

/** The reason for an error with which {@link Dial} has rejected. */
export function whyNotConnected({ cause }: Error): Reason {
  return reason((cause instanceof SystemError && codesOfErrors[cause.code]) || "session.other");
}

function failureText(error: unknown, { address, port, sourceAddress }: PeerTarget): string {
  const from = sourceAddress ? ` from ${formatAddress(sourceAddress)}` : "";
  return `TCP connection to ${hostPort(formatAddress(address), port)}${from}: ${withCause(error, causes)}`;
}

/** Formats a system error as its code, followed by its likely cause if `causes` has one. */
export function withCause(error: unknown, causes: Readonly<Record<string, string>>): string {
  if (!(error instanceof SystemError)) return String(error);
  return causes[error.code] ? `${error.code} (${causes[error.code]})` : error.code;
}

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
export async function explainSilence(peer: PeerTarget): Promise<Failure | undefined> {
  if (peer.isTtlSecured) {
    // With TTL security the kernel drops answers whose TTL is below 255, so the port is tried again without it.
    const answer = await probe(peer, peer.port, peer.password);
    if (answer !== "silent") return answer === "accepts" ? lowTtl : notListening;
  }
  const unsigned = peer.password === undefined ? "silent" : await probe(peer, peer.port);
  const host = unsigned === "silent" ? await probe(peer, otherPort) : unsigned;
  const failure = silenceCause(peer.password !== undefined, unsigned, host);
  // On a link that loses packets, the first SYNs may just have been lost.
  return failure && (await probe(peer, peer.port, peer.password)) === "silent" ? failure : undefined;
}

export const lowTtl: Failure = {
  text: "the router answers with a TTL below 255, and metallb.io/ttl-security drops such packets: turn on TTL security (GTSM) for this node on the router too, or look for another router in between",
  why: reason("session.low-ttl"),
};
const notListening: Failure = {
  text: "nothing listens there: the connection is refused",
  why: reason("session.refused"),
};

/**
 * Explains unanswered SYNs. `unsigned` is the answer of the BGP port without our password, and `host` that of another
 * port.
 */
export function silenceCause(hasPassword: boolean, unsigned: Answer, host: Answer): Failure | undefined {
  if (unsigned === "refuses")
    return { ...notListening, text: "nothing listens there: without the password the connection is refused" };
  const why = reason("session.password");
  if (unsigned === "accepts") {
    const text =
      "the router accepts connections without a password, but one is set here: it likely has no TCP MD5 password for this node";
    return { text, why };
  }
  if (host === "silent") return undefined;
  const text = hasPassword
    ? "the host answers, but not with this TCP MD5 password: the router likely has a different one"
    : "the host answers, but its BGP port does not: the router likely requires a TCP MD5 password, and none is set here, or its firewall drops BGP";
  return { text, why };
}

/** Whether a new connection that is signed with the peer's password comes up. */
export async function acceptsPassword(peer: PeerTarget): Promise<boolean> {
  return (await probe(peer, peer.port, peer.password)) === "accepts";
}

async function probe(peer: PeerTarget, port: number, md5Key?: string): Promise<Answer> {
  try {
    const { fd } = await dialTcp({ ...pathTo(peer), port, timeoutMs: probeTimeMs, md5Key });
    const socket = await Bun.connect({ fd, socket: { data() {} } } as unknown as Bun.TCPSocketConnectOptions);
    socket.terminate();
    return "accepts";
  } catch (error) {
    return error instanceof SystemError && error.code === "ECONNREFUSED" ? "refuses" : "silent";
  }
}
