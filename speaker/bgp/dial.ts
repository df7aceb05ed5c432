import { formatAddress, parseAddress } from "#core/net/mod.ts";
import { dialTcp, SystemError } from "#io/mod.ts";
import { type Connection, TcpConnection } from "./connection.ts";
import { type LocalEnd, localEnd } from "./next_hops.ts";
import { explainSilence } from "./silence.ts";
import type { PeerTarget } from "./types.ts";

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
  onSilence?: (message: string) => void,
) => Promise<Dialed>;

/** A safeguard: the state machine's ConnectRetryTimer gives up earlier. */
const timeoutMs = 120_000;

/**
 * RFC 5082 §3: packets with TTL 255 pass a peer that requires it (GTSM), and also reach a peer that is several hops
 * away. A lower TTL has no advantage.
 */
const ttl = 255;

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

async function connect(peer: PeerTarget, signal: AbortSignal): Promise<Dialed> {
  const zone = peer.interface === undefined ? "" : `%${peer.interface}`;
  const dialed = await dialTcp({
    address: `${formatAddress(peer.address)}${zone}`,
    port: peer.port,
    ttl,
    ...(peer.isTtlSecured && { minTtl: ttl }),
    timeoutMs,
    signal,
    sourceAddress: peer.sourceAddress && formatAddress(peer.sourceAddress),
    md5Key: peer.password,
    device: peer.vrf,
  });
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

async function explain(peer: PeerTarget, onSilence: (message: string) => void): Promise<void> {
  const message = await explainSilence(peer);
  if (message) onSilence(message);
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

function failureText(error: unknown, { address, port, sourceAddress }: PeerTarget): string {
  const from = sourceAddress ? ` from ${formatAddress(sourceAddress)}` : "";
  const host = address.family === "ipv6" ? `[${formatAddress(address)}]` : formatAddress(address);
  if (!(error instanceof SystemError)) return `TCP connection to ${host}:${port}${from}: ${String(error)}`;
  const cause = causes[error.code];
  return `TCP connection to ${host}:${port}${from}: ${error.code}${cause ? ` (${cause})` : ""}`;
}
