/*
 * The part "bfd" of the speaker. It chooses the BGP peers that get a BFD session, and reports the sessions' states to
 * BGP. The worker thread runs the sessions. BGP does not wait for them to come up, but goes down with them (RFC 5882
 * §3.2, §4.2).
 */

import type { BfdSessionRow, SpeakerState } from "#core/cluster/mod.ts";
import type { BfdProfile, BgpPeer, Config } from "#core/config/mod.ts";
import { formatAddress, type IpAddress, parseAddress } from "#core/net/mod.ts";
import { overloadedBfdDetectionMs } from "#core/time/mod.ts";
import type { BfdSessionSettings, BfdSessionStatus } from "../data_plane.ts";
import { bfdPeerText } from "../data_plane.ts";
import { type BfdState, log, type SpeakerAction } from "../events.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf, type Yields } from "../part.ts";

const detectMultiplierMax = 255;

const inputs = {
  needs: ["peers", "config", "bgp", "isSendingOverloaded", "isSafeMode"],
} as const satisfies Inputs;
type BfdView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "bfd". core/speaker/part.ts explains parts and their inputs. */
export const bfdPart = essentialPart({ inputs, create: () => new BfdPeers() });

class BfdPeers {
  /** The sessions by key. `status` is absent until the data plane has reported it. */
  #sessions = new Map<string, WantedSession & { status?: BfdSessionStatus }>();

  readonly handles: Handlers<BfdView> = {
    bfd: ({ sessions }) => this.#update(sessions),
    // Routers may take the end of BFD for a failure, so it ends after BGP.
    "bgp-stopped": () => this.#choose([]),
  };

  get isWatching(): boolean {
    return this.#sessions.size > 0;
  }

  /** The BGP sessions know the addresses of unnumbered peers. */
  decide({ peers, config, bgp, tables, settings, isSendingOverloaded, isSafeMode }: BfdView): Yields {
    // A session that outlasts a flood keeps the link full, and only a speaker with NET_ADMIN can take the quiet addresses off it.
    const mayWaitLonger = settings.netAdmin !== undefined && !isSafeMode;
    const addresses = new Map(bgp?.sessions.map(({ peer, address }) => [peer, address]));
    const paths = { addressOf: (peer: string) => addresses.get(peer), isConnected: tables.isConnected };
    const profiles =
      mayWaitLonger && isSendingOverloaded ? config.bfdProfiles.map(withLongDetection) : config.bfdProfiles;
    const sessions = wantedSessions(peers, profiles, paths).map((session) => {
      const isNextHop = peers.some((peer) => session.peers.includes(peer.name) && mayBeNextHop(peer, config));
      return { ...session, settings: { ...session.settings, outlastsFullLink: mayWaitLonger && !isNextHop } };
    });
    return this.#choose(sessions);
  }

  report(): Partial<SpeakerState> {
    return { bfd: this.list() };
  }

  *#update(statuses: readonly BfdSessionStatus[]): Yields {
    for (const status of statuses) {
      const session = this.#sessions.get(status.key);
      if (!session) continue;
      const { settings, peers, status: previous } = session;
      session.status = status;
      if (status.problem && status.problem !== previous?.problem) yield log("warn", status.problem);
      const state = clientState(status);
      if (previous && clientState(previous) === state) continue;
      const why = state === "up" ? undefined : (status.diagnostic ?? status.remoteDiagnostic);
      const fields = { peer: peers.join(", "), address: bfdPeerText(settings), state: status.state, why };
      yield* [log("info", "BFD session", fields), stateForBgp(settings, state)];
    }
  }

  /** Lists the sessions in the order of the BGPPeers, except those that have not been reported yet. */
  list(): BfdSessionRow[] {
    return [...this.#sessions.values()].flatMap(({ settings, peers, status }) => {
      if (!status) return [];
      const { key: _, ...shown } = status;
      const { address, interface: through, vrf = "", isMultihop } = settings;
      return [{ peers, address, vrf, isMultihop, interface: through, ...shown }];
    });
  }

  *#choose(wanted: readonly WantedSession[]): Yields {
    const previous = [...this.#sessions.values()];
    this.#sessions = new Map(wanted.map((each) => [each.settings.key, each]));
    for (const { settings, status } of previous) {
      if (!status) continue;
      const next = this.#sessions.get(settings.key);
      const isSamePath =
        next &&
        next.settings.localAddress === settings.localAddress &&
        next.settings.isMultihop === settings.isMultihop;
      if (isSamePath) next.status = status;
      // The state of a session that is replaced or removed no longer counts. Any other is repeated for BGP sessions that
      // started since.
      yield stateForBgp(settings, isSamePath ? clientState(status) : "adminDown");
    }
    const sessions = wanted.map(({ settings }) => settings);
    if (JSON.stringify(sessions) !== JSON.stringify(previous.map(({ settings }) => settings)))
      yield { do: "set-bfd-sessions", sessions };
  }
}

/** RFC 5880 §6.8.12 allows a new multiplier at any time. */
function withLongDetection(profile: BfdProfile): BfdProfile {
  const needed = Math.min(
    detectMultiplierMax,
    Math.ceil(overloadedBfdDetectionMs / profile.transmitIntervalMs),
  );
  return { ...profile, detectMultiplier: Math.max(profile.detectMultiplier, needed) };
}

/** If this node sends traffic to the router because of the session, it must notice the router's failure in time. */
function mayBeNextHop({ routeImport }: BgpPeer, { pools }: Config): boolean {
  return routeImport !== undefined || pools.some(({ policy }) => typeof policy?.returnVia === "string");
}

function stateForBgp(settings: BfdSessionSettings, state: BfdState): SpeakerAction {
  return { do: "set-bfd-state", address: bfdPeerText(settings), vrf: settings.vrf ?? "", state };
}

/** RFC 5882 §3.2: AdminDown is not a failure of the path. */
function clientState({ state, remoteState }: BfdSessionStatus): BfdState {
  if (state === "Up") return "up";
  return remoteState === "AdminDown" || state === "AdminDown" ? "adminDown" : "down";
}

/** Facts about the node and its BGP sessions. */
export interface PeerPaths {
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
  paths: PeerPaths,
): WantedSession[] {
  const wanted = new Map<string, WantedSession>();
  for (const peer of peers) {
    const profile = profiles.find(({ name }) => name === peer.bfdProfile);
    const settings = profile && sessionSettings(peer, profile, paths);
    if (settings) wanted.getOrInsert(settings.key, { settings, peers: [] }).peers.push(peer.name);
  }
  return [...wanted.values()];
}

function sessionSettings(
  peer: BgpPeer,
  profile: BfdProfile,
  paths: PeerPaths,
): BfdSessionSettings | undefined {
  const text = peer.peerAddress ? formatAddress(peer.peerAddress) : paths.addressOf(peer.name);
  const [bare = "", zone] = (text ?? "").split("%");
  const address = parseAddress(bare);
  if (!address) return undefined;
  const through = zone ?? peer.interface;
  return {
    key: bfdPeerText({ address: bare, interface: through }) + (peer.vrf ? ` in ${peer.vrf}` : ""),
    address: bare,
    isMultihop: isMultihop(peer, address, paths),
    localAddress: peer.sourceAddress && formatAddress(peer.sourceAddress),
    interface: through,
    vrf: peer.vrf,
    transmitIntervalMs: profile.transmitIntervalMs,
    receiveIntervalMs: profile.receiveIntervalMs,
    detectMultiplier: profile.detectMultiplier,
    minimumTtl: profile.minimumTtl,
    passiveMode: profile.passiveMode,
    echoMode: profile.echoMode,
    echoIntervalMs: profile.echoIntervalMs,
  };
}

/**
 * As in FRR: eBGP with several hops or TTL security (which FRR keeps as 255 hops), and iBGP outside the node's subnets.
 * An unnumbered peer is always one hop away.
 */
function isMultihop(peer: BgpPeer, address: IpAddress, { isConnected }: PeerPaths): boolean {
  if (peer.ebgpMultiHop) return true;
  if (peer.interface !== undefined) return false;
  const isInternal = peer.dynamicASN === "internal" || peer.peerASN === (peer.localASN ?? peer.myASN);
  return isInternal ? !isConnected(address) : peer.isTtlSecured === true;
}
