import { networkInterfaces } from "node:os";
import type { BfdSessionRow } from "#core/cluster/mod.ts";
import type { BfdProfile, BgpPeer } from "#core/config/mod.ts";
import { formatAddress, type IpAddress, parseAddress, parsePrefix, prefixContains } from "#core/net/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { BfdState, BgpSpeaker } from "./bgp/mod.ts";
import type { BfdSessionReport, BfdSessionSettings } from "./data_plane/mod.ts";

export interface BfdParts {
  readonly bgp: Pick<BgpSpeaker, "sessions" | "bfdChanged">;
  /** Sends the whole set to the data plane. */
  readonly send: (sessions: BfdSessionSettings[]) => void;
  readonly log: Pick<Logger, "info" | "warn">;
  /** The state that the API serves changed. */
  readonly changed: () => void;
  readonly isConnected?: (address: IpAddress) => boolean;
}

/**
 * Chooses the BGP peers that BFD watches, and reports BFD's state to BGP. The data plane runs the sessions. BGP does
 * not wait for them to come up, but goes down with them (RFC 5882 §3.2, §4.2).
 */
export class BfdPeers {
  readonly #parts: BfdParts;
  #peers: readonly BgpPeer[] = [];
  #profiles: readonly BfdProfile[] = [];
  #wanted = new Map<string, WantedSession>();
  readonly #reports = new Map<string, BfdSessionReport>();

  constructor(parts: BfdParts) {
    this.#parts = parts;
  }

  /** The BGPPeers of this node, and all profiles. */
  setPeers(peers: readonly BgpPeer[], profiles: readonly BfdProfile[]): void {
    this.#peers = peers;
    this.#profiles = profiles;
    this.follow();
  }

  /** Call it when the address of this node or of an unnumbered peer may have changed. */
  follow(): void {
    if (this.#wanted.size === 0 && !this.#peers.some(({ bfdProfile }) => bfdProfile !== undefined)) return;
    const addresses = new Map(this.#parts.bgp.sessions().map(({ peer, address }) => [peer, address]));
    const wanted = wantedSessions(this.#peers, this.#profiles, {
      addressOf: (peer) => addresses.get(peer),
      isConnected: this.#parts.isConnected ?? isConnected,
    });
    const before = this.#wanted;
    this.#wanted = new Map(wanted.map((each) => [each.settings.key, each]));
    for (const [key, { settings }] of before) this.#forgetUnless(key, settings);
    this.#repeatStates();
    const sessions = wanted.map(({ settings }) => settings);
    if (
      Bun.deepEquals(
        sessions,
        [...before.values()].map(({ settings }) => settings),
      )
    )
      return;
    this.#parts.send(sessions);
    this.#parts.changed();
  }

  get isWatching(): boolean {
    return this.#wanted.size > 0;
  }

  /** Ends all sessions at shutdown, after the BGP sessions have ended. */
  stop(): void {
    this.setPeers([], []);
  }

  update(reports: readonly BfdSessionReport[]): void {
    for (const report of reports) {
      const wanted = this.#wanted.get(report.key);
      if (!wanted) continue;
      const before = this.#reports.get(report.key);
      this.#reports.set(report.key, report);
      if (before?.problem !== report.problem && report.problem) this.#parts.log.warn(report.problem);
      if (before && clientState(before) === clientState(report)) continue;
      this.#report(wanted, report);
    }
  }

  /** In the order of the BGPPeers, without sessions that have not been reported yet. */
  list(): BfdSessionRow[] {
    return [...this.#wanted.values()].flatMap(({ settings, peers }) => {
      const report = this.#reports.get(settings.key);
      if (!report) return [];
      const { key: _, ...shown } = report;
      const { address, interface: through, vrf = "", isMultihop } = settings;
      return [
        { peers, address, vrf, isMultihop, ...(through !== undefined && { interface: through }), ...shown },
      ];
    });
  }

  /** For BGP sessions that started since the last report. The others ignore a repeated state. */
  #repeatStates(): void {
    for (const [key, { settings }] of this.#wanted) {
      const report = this.#reports.get(key);
      if (report) this.#parts.bgp.bfdChanged(peerText(settings), settings.vrf ?? "", clientState(report));
    }
  }

  /** The state of a session that is replaced or removed no longer counts. */
  #forgetUnless(key: string, settings: BfdSessionSettings): void {
    const now = this.#wanted.get(key)?.settings;
    const isSame =
      now && now.localAddress === settings.localAddress && now.isMultihop === settings.isMultihop;
    if (isSame || !this.#reports.delete(key)) return;
    this.#parts.bgp.bfdChanged(peerText(settings), settings.vrf ?? "", "adminDown");
  }

  #report({ settings, peers }: WantedSession, report: BfdSessionReport): void {
    const state = clientState(report);
    const why = state === "up" ? undefined : (report.diagnostic ?? report.remoteDiagnostic);
    this.#parts.log.info("BFD session", {
      peer: peers.join(", "),
      address: peerText(settings),
      state: report.state,
      ...(why && { why }),
    });
    this.#parts.bgp.bfdChanged(peerText(settings), settings.vrf ?? "", state);
    this.#parts.changed();
  }
}

function peerText({ address, interface: through }: BfdSessionSettings): string {
  return through === undefined ? address : `${address}%${through}`;
}

/** RFC 5882 §3.2: AdminDown is not a failure of the path. */
function clientState({ state, remoteState }: BfdSessionReport): BfdState {
  if (state === "Up") return "up";
  return remoteState === "AdminDown" || state === "AdminDown" ? "adminDown" : "down";
}

function isConnected(address: IpAddress): boolean {
  return Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .some(({ cidr }) => {
      const prefix = cidr === null ? undefined : parsePrefix(cidr);
      return prefix !== undefined && prefixContains(prefix, address);
    });
}

/** Facts about the node and its BGP sessions. */
export interface BfdSurroundings {
  /**
   * Returns the address of a peer by BGPPeer name, as text, a link-local one with its zone; undefined if not known yet.
   */
  readonly addressOf: (peer: string) => string | undefined;
  /** The address is in the subnet of one of the node's interfaces. */
  readonly isConnected: (address: IpAddress) => boolean;
}

/** A session and its BGPPeers: peers with the same address in the same VRF share one, as in FRR. */
export interface WantedSession {
  readonly settings: BfdSessionSettings;
  readonly peers: string[];
}

/**
 * One session for each peer that names a BFDProfile and whose address is known. The first peer of an address sets the
 * profile.
 */
export function wantedSessions(
  peers: readonly BgpPeer[],
  profiles: readonly BfdProfile[],
  surroundings: BfdSurroundings,
): WantedSession[] {
  const wanted = new Map<string, WantedSession>();
  for (const peer of peers) {
    const profile = profiles.find(({ name }) => name === peer.bfdProfile);
    const settings = profile && sessionSettings(peer, profile, surroundings);
    if (!settings) continue;
    const known = wanted.get(settings.key);
    if (known) known.peers.push(peer.name);
    else wanted.set(settings.key, { settings, peers: [peer.name] });
  }
  return [...wanted.values()];
}

function sessionSettings(
  peer: BgpPeer,
  profile: BfdProfile,
  { addressOf, isConnected }: BfdSurroundings,
): BfdSessionSettings | undefined {
  const text = peer.peerAddress ? formatAddress(peer.peerAddress) : addressOf(peer.name);
  const [bare = "", zone] = (text ?? "").split("%");
  const address = parseAddress(bare);
  if (!address) return undefined;
  const through = zone ?? peer.interface;
  return {
    key: sessionKey(bare, peer.vrf ?? "", through),
    address: bare,
    isMultihop: isMultihop(peer, address, isConnected),
    ...(peer.sourceAddress && { localAddress: formatAddress(peer.sourceAddress) }),
    ...(through !== undefined && { interface: through }),
    ...(peer.vrf !== undefined && { vrf: peer.vrf }),
    transmitIntervalMs: profile.transmitIntervalMs,
    receiveIntervalMs: profile.receiveIntervalMs,
    detectMultiplier: profile.detectMultiplier,
    minimumTtl: profile.minimumTtl,
    passiveMode: profile.passiveMode,
    echoMode: profile.echoMode,
    echoIntervalMs: profile.echoIntervalMs,
  };
}

function sessionKey(address: string, vrf: string, through: string | undefined): string {
  return [address, through === undefined ? "" : `%${through}`, vrf === "" ? "" : ` in ${vrf}`].join("");
}

/**
 * As in FRR: eBGP with several hops or TTL security (which FRR keeps as 255 hops), and iBGP outside the node's subnets.
 * An unnumbered peer is always one hop away.
 */
function isMultihop(
  peer: BgpPeer,
  address: IpAddress,
  isConnected: (address: IpAddress) => boolean,
): boolean {
  if (peer.ebgpMultiHop) return true;
  if (peer.interface !== undefined) return false;
  const isInternal = peer.dynamicASN === "internal" || peer.peerASN === (peer.localASN ?? peer.myASN);
  return isInternal ? !isConnected(address) : peer.isTtlSecured === true;
}
