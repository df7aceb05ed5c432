import { systemClock } from "#clock/mod.ts";
import type { PeerImport } from "#core/bgp/accepted/mod.ts";
import type { Route } from "#core/bgp/mod.ts";
import type { PeerProgress } from "#core/bgp/routes/mod.ts";
import { type BgpSessionRow, restartTimeSeconds } from "#core/cluster/mod.ts";
import { keepsSession } from "#core/config/mod.ts";
import { formatAddress, type Prefix } from "#core/net/mod.ts";
import { RateLimit } from "#core/rate/mod.ts";
import type { BfdState } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { KeepaliveOrder } from "../keepalives/mod.ts";
import { acceptsPassword, dialPeer } from "./dial.ts";
import { Listeners, listenForPeers } from "./listeners.ts";
import { interfaceAddresses } from "./next_hops.ts";
import { PeerSession, type SessionDependencies } from "./peer_session.ts";
import { keepsRoutes, type PeerSettings, peerLabel } from "./peer_settings.ts";
import { openRouterLink, UnnumberedLink } from "./unnumbered.ts";
import { type PeerMetrics, peerMetrics, routeGroups, routeProgress, sessionRow } from "./views.ts";

export interface BgpSpeakerOptions {
  /** The node's name. IPv6 sessions without a configured router ID derive theirs from it. */
  readonly nodeName: string;
  /** A session, a prefix counter or an error changed; called at most once per turn of the event loop. */
  readonly onChange?: (sessions: Omit<BgpSessionRow, "node">[]) => void;
  /** Asks the worker thread to send a session's KEEPALIVEs while this thread is busy. */
  readonly keepAlive?: (order: KeepaliveOrder) => void;
  /** Writes one log line for a session event. */
  readonly log?: (level: "info" | "warn", peer: string, message: string) => void;
}

/** Time, randomness and TCP; tests replace them. */
const system = {
  clock: systemClock,
  random: (): number => Math.random(),
  dial: dialPeer,
  acceptsPassword,
  listen: listenForPeers,
  openRouterLink,
  interfaceAddresses,
};
export type BgpDependencies = Partial<typeof system>;

/** How soon routes follow a change of the node's addresses. */
const addressesEveryMs = 1_000;

/** The limit of log lines for each peer, because a peer that connects by itself can flap a hundred times a second. */
const logLinesPerMinute = 60;

/** Runs all BGP sessions of this node. It starts and stops them as the peers change, and gives them their routes. */
export class BgpSpeaker {
  readonly #options: BgpSpeakerOptions;
  readonly #dependencies: typeof system;
  readonly #startedAt: SteadyMs;
  /** The sessions by BGPPeer name, in the order of setPeers(). */
  #sessions = new Map<string, PeerSession>();
  readonly #listeners: Listeners;
  /** The links of unnumbered peers, by BGPPeer name. */
  readonly #links = new Map<string, UnnumberedLink>();
  /** Last BFD states, by address and VRF. */
  readonly #bfd = new Map<string, BfdState>();
  #addressTimer: Timer | undefined;
  #isDraining = false;
  #isChangeScheduled = false;
  #progressListener: (changed: ReadonlySet<Prefix>) => void = () => {};
  /** Routes of removed peers that onProgress() has not reported yet. */
  readonly #removedRoutes = new Set<Prefix>();

  constructor(options: BgpSpeakerOptions, dependencies: BgpDependencies = {}) {
    this.#options = options;
    this.#dependencies = { ...system, ...dependencies };
    this.#listeners = new Listeners(this.#dependencies.listen, this.#dependencies.clock);
    this.#startedAt = this.#dependencies.clock.steady();
  }

  /**
   * Takes the whole list: starts new peers, stops missing ones, and restarts those whose settings need a new session.
   * Routes stay; with graceful restart the peer also keeps them during the change.
   */
  setPeers(peers: readonly PeerSettings[]): void {
    const before = this.#sessions;
    this.#sessions = new Map();
    for (const peer of peers) {
      const session = before.get(peer.name);
      before.delete(peer.name);
      this.#sessions.set(peer.name, session ? this.#adapt(session, peer) : this.#begin(peer));
    }
    for (const session of before.values()) {
      for (const prefix of session.ribOut.prefixes()) this.#removedRoutes.add(prefix);
      void session.stop("Peer De-configured");
    }
    this.#updateLinks();
    this.#watchAddresses();
    this.#forgetBfd();
    this.#listeners.setSessions([...this.#sessions.values()]);
    this.#changed();
  }

  /** Sets all routes for the peer; only the difference is sent. The peer must be in the list of setPeers(). */
  setRoutes(peerName: string, routes: Iterable<Route>): void {
    const session = this.#session(peerName);
    session.ribOut.replace(routes);
    session.scheduleFlush();
    this.#changed();
  }

  /** Like setRoutes(), but takes only the difference, so the cost does not depend on the size of the table. */
  changeRoutes(
    peerName: string,
    { announce = [], withdraw = [] }: { announce?: Iterable<Route>; withdraw?: Iterable<Prefix> },
  ): void {
    const session = this.#session(peerName);
    session.ribOut.change(announce, withdraw);
    session.scheduleFlush();
    this.#changed();
  }

  /** The progress of a route to a peer; undefined if it is not meant for the peer. */
  progress(peerName: string, prefix: Prefix): PeerProgress | undefined {
    return routeProgress(this.#session(peerName), prefix);
  }

  /**
   * Calls back with the prefixes whose {@link progress} to some peer may have changed, at most once per turn of the
   * event loop and before `onChange`. There is one listener.
   */
  onProgress(listener: (changed: ReadonlySet<Prefix>) => void): void {
    this.#progressListener = listener;
  }

  /**
   * Sets the BFD state of a peer. `address` is formatted by `formatAddress`, a link-local one with or without its zone;
   * `vrf` is "" for the default one. Ignored for peers without a `bfdProfile`.
   */
  bfdChanged(address: string, vrf: string, state: BfdState): void {
    this.#bfd.set(`${address} ${vrf}`, state);
    for (const session of this.#sessions.values())
      if (bfdKeys(session).includes(`${address} ${vrf}`)) session.bfdChanged(state);
  }

  /** Returns the state of each session, in the order of setPeers(). */
  sessions(): Omit<BgpSessionRow, "node">[] {
    return [...this.#sessions.values()].map(sessionRow);
  }

  /** Like sessions(), with the routes of each peer. The cost grows with the number of routes. */
  sessionsWithRoutes(): Omit<BgpSessionRow, "node">[] {
    return [...this.#sessions.values()].map((each) => ({ ...sessionRow(each), routes: routeGroups(each) }));
  }

  /** Returns the routes received from the peers that have `metallb.io/accept-routes`. */
  imports(): PeerImport[] {
    return [...this.#sessions.values()]
      .filter(({ settings }) => settings.routeImport)
      .map(({ settings, received, address }) => ({
        peer: settings.name,
        address,
        interface: settings.interface,
        routes: [...received.routes.values()],
        refused: [...received.refused.values()],
        limit: settings.routeImport?.limit ?? 0,
        isComplete: received.isComplete,
        isOverLimit: received.isOverLimit,
        restartMs: settings.enableGracefulRestart ? restartTimeSeconds * 1_000 : undefined,
      }));
  }

  metrics(): PeerMetrics[] {
    return [...this.#sessions.values()].map(peerMetrics);
  }

  /** While the node is drained, routers should prefer other paths (RFC 8326); this one still works. */
  setDraining(isDraining: boolean): void {
    if (this.#isDraining === isDraining) return;
    this.#isDraining = isDraining;
    for (const session of this.#sessions.values()) session.setGracefulShutdown(isDraining);
    this.#changed();
  }

  /** How long {@link stop} announces GRACEFUL_SHUTDOWN before it ends the sessions. */
  get gracefulShutdownMs(): number {
    const times = [...this.#sessions.values()]
      .filter(({ ribOut }) => ribOut.announced > 0)
      .map(({ settings }) => settings.gracefulShutdownMs ?? 0);
    return Math.max(0, ...times);
  }

  /**
   * Ends all sessions because the process stops. Peers get Cease/Administrative Shutdown with the text (RFC 9003), which
   * removes our routes at once. With `isRestart`, the connection to a peer with graceful restart just closes, so that the peer
   * keeps them (RFC 4724). Resolves when the peers have closed their ends, within 2 s. Peers with `gracefulShutdownMs` get
   * GRACEFUL_SHUTDOWN that long before.
   */
  async stop(text?: string, { isRestart = false } = {}): Promise<void> {
    const sessions = [...this.#sessions.values()];
    const untilStop = this.gracefulShutdownMs;
    for (const session of sessions)
      if (session.settings.gracefulShutdownMs) session.setGracefulShutdown(true);
    // RFC 8326 §4: the marked routes stay until routers have moved the traffic.
    if (untilStop > 0) await new Promise((resolve) => setTimeout(resolve, untilStop));
    this.#sessions = new Map();
    this.#updateLinks();
    this.#watchAddresses();
    this.#listeners.stop();
    await Promise.all(sessions.map((session) => session.stop("Administrative Shutdown", isRestart, text)));
  }

  #session(peerName: string): PeerSession {
    const session = this.#sessions.get(peerName);
    if (!session) throw new Error(`Cannot use BGP peer "${peerName}": setPeers() did not name it`);
    return session;
  }

  #begin(peer: PeerSettings, replaced?: PeerSession): PeerSession {
    const { nodeName } = this.#options;
    const session = new PeerSession(
      peer,
      {
        ...this.#dependencies,
        nodeName,
        keepAlive: this.#options.keepAlive,
        hasRestarted: replaced === undefined && this.#isStarting(),
        changed: () => this.#changed(),
        log: this.#logOf(peer),
      },
      replaced,
    );
    session.setGracefulShutdown(this.#isDraining);
    session.start();
    this.#applyBfdState(session);
    return session;
  }

  #logOf(peer: PeerSettings): SessionDependencies["log"] {
    const { log } = this.#options;
    const limit = new RateLimit({ capacity: logLinesPerMinute, refillMs: 60_000 / logLinesPerMinute });
    const notices = new RateLimit({ capacity: 1, refillMs: 60_000 });
    return (level, message) => {
      const now = this.#dependencies.clock.steady();
      if (limit.admit(now)) log?.(level, peerLabel(peer), message);
      else if (notices.admit(now))
        log?.("warn", peerLabel(peer), "the session changes too often; not every change is logged");
    };
  }

  #adapt(session: PeerSession, peer: PeerSettings): PeerSession {
    if (keepsSession(session.settings, peer)) {
      session.adapt(peer);
      return session;
    }
    void session.stop("Other Configuration Change", keepsRoutes(session.settings, peer));
    return this.#begin(peer, session);
  }

  /** A new session gets the current BFD state, so that it ends if BFD then goes down. */
  #applyBfdState(session: PeerSession): void {
    const [state] = bfdKeys(session).flatMap((key) => this.#bfd.get(key) ?? []);
    if (state === "up") session.bfdChanged(state);
  }

  /** Drops BFD states of peers that no longer have a BFDProfile. */
  #forgetBfd(): void {
    const watched = [...this.#sessions.values()].filter(({ settings }) => settings.bfdProfile !== undefined);
    const keys = new Set(watched.flatMap(bfdKeys));
    for (const key of this.#bfd.keys()) if (!keys.has(key)) this.#bfd.delete(key);
  }

  /** Runs while there are peers. */
  #watchAddresses(): void {
    if (this.#sessions.size === 0) {
      clearInterval(this.#addressTimer);
      this.#addressTimer = undefined;
      return;
    }
    this.#addressTimer ??= setInterval(() => {
      for (const session of this.#sessions.values()) session.checkReceived();
      const sessions = [...this.#sessions.values()].filter((session) => session.usesOtherAddresses);
      if (sessions.length === 0) return;
      const all = this.#dependencies.interfaceAddresses();
      for (const session of sessions) session.addressesChanged(all);
    }, addressesEveryMs);
  }

  /** Opens a link for each unnumbered peer, and closes the others. */
  #updateLinks(): void {
    for (const [name, link] of this.#links) {
      const settings = this.#sessions.get(name)?.settings;
      if (!settings?.address && settings?.interface === link.device) continue;
      link.stop();
      this.#links.delete(name);
    }
    for (const [name, { settings }] of this.#sessions)
      if (!settings.address && settings.interface !== undefined && !this.#links.has(name))
        this.#links.set(name, this.#openLink(name, settings.interface));
  }

  #openLink(name: string, device: string): UnnumberedLink {
    return new UnnumberedLink({
      device,
      clock: this.#dependencies.clock,
      open: this.#dependencies.openRouterLink,
      found: (address) => {
        const session = this.#sessions.get(name);
        session?.neighbourFound(address);
        if (session) this.#applyBfdState(session);
        this.#listeners.setSessions([...this.#sessions.values()]);
      },
      problem: (message) => this.#sessions.get(name)?.reportProblem(message),
    });
  }

  /** Peers with graceful restart may still hold the routes of the previous process. */
  #isStarting(): boolean {
    return this.#dependencies.clock.steady() - this.#startedAt < restartTimeSeconds * 1_000;
  }

  /** Calls back once per turn of the event loop. */
  #changed(): void {
    if (this.#isChangeScheduled) return;
    this.#isChangeScheduled = true;
    setImmediate(() => {
      this.#isChangeScheduled = false;
      this.#reportProgress();
      this.#options.onChange?.(this.sessions());
    });
  }

  #reportProgress(): void {
    const changed = new Set(this.#removedRoutes);
    this.#removedRoutes.clear();
    for (const session of this.#sessions.values()) {
      for (const prefix of session.takeChangedRoutes()) changed.add(prefix);
    }
    if (changed.size > 0) this.#progressListener(changed);
  }
}

/** BFD names the peer's address with or without its zone. */
function bfdKeys({ address, settings: { interface: zone, vrf = "" } }: PeerSession): string[] {
  return address ? [`${formatAddress(address)} ${vrf}`, `${formatAddress(address)}%${zone} ${vrf}`] : [];
}
