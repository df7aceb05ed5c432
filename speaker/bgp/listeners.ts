/*
 * Accepts the BGP connections that routers open to this node, and hands each one to the session of its peer.
 */
import { type Clock, Deadline } from "#clock/mod.ts";
import { ceaseNotification, encodeMessage } from "#core/bgp/mod.ts";
import { type Family, formatAddress, hostPort, type IpAddress, sameAddress } from "#core/net/mod.ts";
import { hasIndex, listenTcp, requireTtl, setTcpMd5, tcpEnds } from "#io/mod.ts";
import { type Connection, TcpConnection } from "./connection.ts";
import { ttl, withCause } from "./dial.ts";
import { type LocalEnd, localEnd } from "./next_hops.ts";
import type { PeerSession } from "./peer_session.ts";

/** Where to listen for incoming connections. */
export interface ListenAt {
  /** The local address. The unspecified address means any address of its family. */
  readonly address: IpAddress;
  readonly port: number;
  /** VRF device. */
  readonly device?: string;
}

/** An incoming connection. */
export interface Accepted {
  readonly connection: Connection;
  readonly peer: IpAddress;
  /** Interface index for a link-local peer. */
  readonly scopeId?: number;
  readonly local: IpAddress;
  /** Makes the kernel drop segments with a TTL below 255 (RFC 5082 §3). */
  requireTtl(): void;
}

export interface ListeningSocket {
  /** Sets or removes the TCP MD5 key for connections from this peer. */
  setKey(peer: IpAddress, key: string | undefined): void;
  stop(): void;
}

/** Throws if the kernel refuses. */
export type Listen = (at: ListenAt, accepted: (one: Accepted) => void) => ListeningSocket;

/** RFC 4271 §8: the port for incoming connections. */
const bgpPort = 179;
const retryMs = 3_000;

export const listenForPeers: Listen = (at, accepted) => {
  const { fd } = listenTcp({ ...at, ttl });
  const listener = TcpConnection.listen(fd, (connection, accepted_) => {
    const ends = tcpEnds(accepted_);
    if (!ends) return void connection.close();
    const { local, peer } = ends;
    accepted({
      connection,
      peer: peer.address,
      scopeId: peer.scopeId,
      local: local.address,
      requireTtl: () => requireTtl(accepted_, peer.address.family, ttl),
    });
  });
  return { setKey: (peer, key) => setTcpMd5(fd, peer, key ?? ""), stop: () => listener.stop() };
};

interface Wanted {
  readonly at: ListenAt;
  readonly sessions: PeerSession[];
}

interface Open {
  readonly socket: ListeningSocket;
  /** The TCP MD5 keys, by the peer's address as text. */
  readonly keys: Map<string, { readonly peer: IpAddress; readonly key: string }>;
}

/**
 * The sockets for incoming connections: on the source addresses of the peers, or on any address if a peer has none.
 * Without a passive peer there is no socket, because another BGP daemon on the node may use the port.
 */
export class Listeners {
  readonly #open = new Map<string, Open>();
  #wanted = new Map<string, Wanted>();
  /** One retry serves all sockets that have failed. */
  readonly #retry: Deadline;

  constructor(
    private readonly listen: Listen,
    clock: Clock,
  ) {
    this.#retry = new Deadline(clock, undefined, () => this.#openWanted());
  }

  /** Call it when a peer changes, and when the router of an unnumbered peer is found. */
  setSessions(sessions: readonly PeerSession[]): void {
    this.#wanted = this.#wantedFor(sessions.filter(isDialledByPeer));
    for (const [key, { socket }] of this.#open) {
      if (this.#wanted.has(key)) continue;
      socket.stop();
      this.#open.delete(key);
    }
    this.#openWanted();
  }

  stop(): void {
    this.setSessions([]);
  }

  #openWanted(): void {
    this.#retry.set(undefined);
    for (const [key, wanted] of this.#wanted) {
      try {
        const open = this.#open.getOrInsertComputed(key, () => ({
          socket: this.listen(wanted.at, (one) => dispatch(one, this.#wanted.get(key)?.sessions ?? [])),
          keys: new Map(),
        }));
        setKeys(open, wanted.sessions);
      } catch (error) {
        for (const session of wanted.sessions) session.reportProblem(failureText(error, wanted.at));
        this.#retry.within(retryMs);
      }
    }
  }

  #wantedFor(sessions: readonly PeerSession[]): Map<string, Wanted> {
    const groupOf = ({ settings, address }: PeerSession) =>
      `${settings.vrf ?? ""} ${address?.family ?? "ipv6"}`;
    const wanted = new Map<string, Wanted>();
    for (const [group, members] of Map.groupBy(sessions, groupOf)) {
      // A socket on any address conflicts with one on a single address.
      const isAny = members.some(({ settings }) => !settings.sourceAddress);
      for (const session of members) {
        const { vrf, sourceAddress } = session.settings;
        const family: Family = session.address?.family ?? "ipv6";
        const address = (isAny ? undefined : sourceAddress) ?? { family, value: 0n };
        const key = `${group} ${formatAddress(address)}`;
        const at = { address, port: bgpPort, device: vrf };
        wanted.getOrInsert(key, { at, sessions: [] }).sessions.push(session);
      }
    }
    return wanted;
  }
}

function isDialledByPeer({ settings }: PeerSession): boolean {
  return settings.connection === "passive" || settings.connection === "both";
}

function setKeys({ socket, keys }: Open, sessions: readonly PeerSession[]): void {
  const wanted = new Map<string, { peer: IpAddress; key: string }>();
  for (const { address: peer, settings } of sessions) {
    if (peer && settings.password) wanted.set(formatAddress(peer), { peer, key: settings.password });
  }
  for (const [text, { peer }] of keys) {
    if (wanted.has(text)) continue;
    socket.setKey(peer, undefined);
    keys.delete(text);
  }
  for (const [text, entry] of wanted) {
    if (keys.get(text)?.key === entry.key) continue;
    socket.setKey(entry.peer, entry.key);
    keys.set(text, entry);
  }
}

/** RFC 4486 §4: connections from unknown peers, or next to an existing session, are rejected with a NOTIFICATION. */
function dispatch(one: Accepted, sessions: readonly PeerSession[]): void {
  const session = sessions.find((each) => isFrom(one, each));
  if (session) {
    if (session.settings.isTtlSecured) one.requireTtl();
    const local: LocalEnd = localEnd(one.local, session.settings.interface);
    if (session.accept(one.connection, local)) return;
  }
  one.connection.write(encodeMessage(ceaseNotification("Connection Rejected")));
  void one.connection.close();
}

function isFrom({ peer, scopeId }: Accepted, { address, settings }: PeerSession): boolean {
  if (!address || !sameAddress(address, peer)) return false;
  return scopeId === undefined || settings.interface === undefined || hasIndex(settings.interface, scopeId);
}

const causes: Readonly<Record<string, string>> = {
  EADDRINUSE: "another program uses the port, perhaps another BGP daemon",
  EACCES: "the speaker needs the capability NET_BIND_SERVICE",
  EADDRNOTAVAIL: "it is not an address of this node",
  ENODEV: "there is no such device",
};

function failureText(error: unknown, { address, port, device }: ListenAt): string {
  const where = `${hostPort(formatAddress(address), port)}${device === undefined ? "" : ` in VRF ${device}`}`;
  return `the router cannot connect: cannot listen on ${where}: ${withCause(error, causes)}`;
}
