import type { Clock } from "#clock/mod.ts";
import { ReceivedRoutes } from "#core/bgp/accepted/mod.ts";
import {
  AdjRibIn,
  AdjRibOut,
  type CeaseReason,
  familyOf,
  Journal,
  messageLengthMax,
  type Negotiated,
  type NextHops,
  newSession,
  type Session,
} from "#core/bgp/mod.ts";
import { restartTimeSeconds } from "#core/cluster/mod.ts";
import { formatPrefix, type IpAddress, isLinkLocal, type Prefix, sameAddress } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { BfdState } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { KeepaliveOrder } from "../keepalives/mod.ts";
import { type Connection, turnBytes } from "./connection.ts";
import { type Dial, lowTtl } from "./dial.ts";
import type { FsmDriver, RouteAction } from "./fsm_driver.ts";
import { FsmPair, type PairPeer } from "./fsm_pair.ts";
import {
  type InterfaceAddress,
  type LocalEnd,
  laterEnd,
  missingNextHops,
  sessionNextHops,
} from "./next_hops.ts";
import { type AcceptsPassword, rotatePassword } from "./password_rotation.ts";
import {
  bgpIdentifier,
  liveParameters,
  type PeerSettings,
  type PeerTarget,
  sessionParameters,
} from "./peer_settings.ts";

/** Without TTL security an OPEN is acknowledged long before this. */
const ttlCheckMs = 1_500;

/** Connections that both sides dialled at once arrive within this time. */
const collisionTimeMs = 5_000;

/** UPDATEs sent to one peer per turn of the event loop: 100,000 IPv4 routes if they share their attributes. */
const turnUpdates = 128;
/** Distinct failures remembered, so that each is logged once. */
const loggedMax = 32;

function oversizedText(prefix: Prefix): string {
  const room = `its attributes leave no room in a message of ${messageLengthMax} octets`;
  return `route ${formatPrefix(prefix)} is not announced to this peer: ${room}; use fewer communities`;
}

interface LastError {
  readonly at: SteadyMs;
  readonly text: string;
  readonly why?: Reason;
}

/**
 * The BGP session with one peer: its state machine, the routes that it sends and receives, and the problems that users
 * see.
 */
export class PeerSession implements PairPeer {
  readonly journal = new Journal();
  readonly ribIn = new AdjRibIn();
  readonly received: ReceivedRoutes;
  readonly ribOut: AdjRibOut;
  readonly traffic = { sent: 0 };
  /** A difference from the settings that does not end the session. */
  #problem: LastError | undefined;
  /** The warnings since the session was up. */
  readonly #logged = new Set<string>();
  #settings: PeerSettings;
  readonly #fsm: FsmPair;
  /** The router of an unnumbered peer. */
  #neighbour: IpAddress | undefined;
  #bfd: BfdState | undefined;
  /** This node's end of the connection; next hops are chosen from its addresses. */
  #end: LocalEnd | undefined;
  /** How the connection differs from the configuration, such as another source address. */
  #connectionWarning: string | undefined;
  #missingHops: string | undefined;
  /** The connection whose peer has not acknowledged the new password yet. */
  #rotating: Connection | undefined;
  #isFlushScheduled = false;
  /** Why there was no session at the last call of takeChangedRoutes(). */
  #reportedFailure: string | undefined;

  /** Takes over the routes and the peer's state from the session that it replaces. */
  constructor(
    settings: PeerSettings,
    readonly dependencies: SessionDependencies,
    replaced?: PeerSession,
  ) {
    this.#settings = settings;
    this.ribOut = replaced?.ribOut ?? new AdjRibOut();
    this.received = replaced?.received ?? new ReceivedRoutes();
    this.received.setImport(settings.routeImport);
    const parameters = sessionParameters(settings, dependencies.nodeName, dependencies.hasRestarted);
    const fresh = newSession(parameters, dependencies.clock.steady());
    const { downSince = fresh.since } = replaced?.state ?? {};
    this.#fsm = new FsmPair({ ...fresh, downSince }, this);
    const isSameLink = replaced?.settings.interface === settings.interface;
    if (!settings.address && replaced && isSameLink) this.#neighbour = replaced.#neighbour;
  }

  get settings(): PeerSettings {
    return this.#settings;
  }

  get state(): Session {
    return this.#main.state;
  }

  /** The last BFD state; undefined without a BFDProfile. */
  get bfd(): BfdState | undefined {
    return this.#bfd;
  }

  /** Undefined while the router of an unnumbered peer is unknown. */
  get address(): IpAddress | undefined {
    return this.#settings.address ?? this.#neighbour;
  }

  start(): void {
    if (this.address) this.#main.dispatch({ type: "AutomaticStart_with_DampPeerOscillations" });
    else
      this.reportProblem(`no router advertisement was received on interface ${this.#settings.interface} yet`);
  }

  /** Sends the reason and resolves when the connection is closed. Over a restart the peer may keep the routes (RFC 4724). */
  stop(cease: CeaseReason, isRestart = false, text?: string): Promise<void> {
    return this.#fsm.end(cease, text, isRestart);
  }

  /** Applies settings that do not need a new session (see `keepsSession`). */
  adapt(settings: PeerSettings): void {
    const before = this.#settings;
    this.#settings = settings;
    if (settings.bfdProfile === undefined) this.#bfd = undefined;
    this.#fsm.adjust(liveParameters(settings));
    if (!Bun.deepEquals(settings.routeImport, before.routeImport)) {
      this.received.setImport(settings.routeImport);
      if (settings.routeImport) this.#askForRoutes();
    }
    const isRekeyed = settings.password !== before.password;
    const isUp = this.state.state === "Established";
    if (isRekeyed && isUp) this.#rotate();
    else if (!isUp && (isRekeyed || settings.connection !== before.connection)) {
      this.#startAnew("Other Configuration Change");
    }
  }

  /** Ends a restart that takes too long, and asks for routes that were over the limit. Call it every few seconds. */
  checkReceived(): void {
    const { revision, isOverLimit } = this.received;
    const now = this.dependencies.clock.steady();
    this.received.tick(now);
    // A new session would withdraw our routes, which costs more than the missing ones.
    if (this.state.negotiated?.routeRefresh && this.received.takeRefresh(now)) this.#askForRoutes();
    if (revision !== this.received.revision || isOverLimit !== this.received.isOverLimit)
      this.dependencies.changed();
  }

  /** RFC 2918. A router that cannot send its routes again gets a new session. */
  #askForRoutes(): void {
    const { state, negotiated } = this.state;
    if (state !== "Established" || !negotiated) return;
    if (!negotiated.routeRefresh) this.#startAnew("Other Configuration Change");
    else
      for (const { afi, safi } of negotiated.families)
        this.#main.send({ type: "ROUTE-REFRESH", afi, safi, subtype: 0 });
  }

  /** Sets the address of an unnumbered peer's router. */
  neighbourFound(address: IpAddress): void {
    if (this.#settings.address || (this.#neighbour && sameAddress(this.#neighbour, address))) return;
    this.#neighbour = address;
    this.#problem = undefined;
    this.#startAnew("Peer De-configured");
  }

  /** Takes a connection that the peer dialled; false if it is not wanted now (the owner closes it). */
  accept(connection: Connection, local: LocalEnd): boolean {
    if (this.#isStale()) {
      const reason = "the peer has opened a new connection: it has restarted";
      this.#main.dispatch({ type: "TcpConnectionFails", reason });
    }
    return this.#fsm.accept(connection, local);
  }

  /**
   * RFC 4724 §4.2: if a peer connects again, it has lost the connection that looks established here. If both sides have
   * just dialled, it is a collision instead.
   */
  #isStale(): boolean {
    const { state, negotiated, since } = this.state;
    const isFresh = this.dependencies.clock.steady() - since < collisionTimeMs;
    return (
      state === "Established" &&
      (this.#rotating !== undefined || (negotiated?.gracefulRestart === true && !isFresh))
    );
  }

  /**
   * RFC 5882 §4.2: BFD that goes from up to down ends the session at once (RFC 9384: Cease, BFD Down). BFD that was
   * never up, or that the peer disabled, does not indicate a failure of the path.
   */
  bfdChanged(state: BfdState): void {
    if (this.#settings.bfdProfile === undefined || state === this.#bfd) return;
    const isLost = this.#bfd === "up" && state === "down";
    this.#bfd = state;
    this.dependencies.changed();
    if (isLost && this.#main.isTalking) this.#main.dispatch({ type: "AutomaticStop", cease: "BFD Down" });
  }

  /** RFC 8326: our routes will be withdrawn soon; routers move the traffic while it still arrives. */
  setGracefulShutdown(isOn: boolean): void {
    if (this.ribOut.setGracefulShutdown(isOn)) this.scheduleFlush();
  }

  /** Whether next hops may differ from this node's end of the connection. */
  get usesOtherAddresses(): boolean {
    const { families = [] } = this.state.negotiated ?? {};
    if (!this.#end) return false;
    const { address } = this.#end;
    return isLinkLocal(address) || families.some((each) => familyOf(each) !== address.family);
  }

  /** Applies the node's current addresses: routes get another next hop if theirs is gone. */
  addressesChanged(all: readonly InterfaceAddress[]): void {
    const { negotiated } = this.state;
    const end = this.#end && laterEnd(this.#end, this.#settings.interface, all);
    if (!end || !negotiated || Bun.deepEquals(end, this.#end)) return;
    this.#end = end;
    this.ribOut.setNextHops(this.#nextHops(end, negotiated));
    this.scheduleFlush();
    this.dependencies.changed();
  }

  /** Sends changed routes after this turn, so that changes of one turn share UPDATEs. */
  scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    setImmediate(() => {
      this.#isFlushScheduled = false;
      this.flush();
    });
  }

  /** Why the session last failed, or another problem. */
  get lastError(): LastError | undefined {
    const { lastError } = this.state;
    const problem = this.#problem;
    if (!lastError || !problem) return lastError ?? problem;
    const text = `${lastError.text}; ${problem.text}`;
    return { at: Math.max(lastError.at, problem.at), text, why: problem.why ?? lastError.why };
  }

  /**
   * Prefixes whose progress may have changed since the last call; all of them if the session now fails for another
   * reason.
   */
  takeChangedRoutes(): Iterable<Prefix> {
    const changed = this.ribOut.takeChanged();
    const failure = this.state.state === "Established" ? undefined : this.lastError?.text;
    if (failure === this.#reportedFailure) return changed;
    this.#reportedFailure = failure;
    return this.ribOut.prefixes();
  }

  /** `why` is set if the problem explains why the session is down. */
  reportProblem(text: string, why?: Reason): void {
    this.#problem = { at: this.dependencies.clock.steady(), text, why };
    this.#warn(text);
    this.dependencies.changed();
  }

  target(): PeerTarget | undefined {
    const { address } = this;
    return address && { ...this.#settings, address };
  }

  identifierAt(local: LocalEnd): number {
    return bgpIdentifier(this.#settings, local.address, this.dependencies.nodeName);
  }

  connected(warning: string | undefined): void {
    this.#connectionWarning = warning;
    this.#missingHops = undefined;
    this.#problem = undefined;
    if (warning) this.reportProblem(warning);
    const { connection } = this.#main;
    // The check must come before the wait for the OPEN ends.
    const afterMs = Math.min(ttlCheckMs, 0.75 * this.state.parameters.connectRetryTimeMs);
    if (this.#settings.isTtlSecured) setTimeout(() => this.#checkTtl(connection), afterMs);
  }

  /**
   * Some routers, such as BIRD, accept a connection with TTL 255 but send later packets with a lower one, which the
   * kernel drops.
   */
  #checkTtl(connection: Connection | undefined): void {
    if (this.state.state !== "OpenSent" || this.#main.connection !== connection) return;
    if (!connection?.unacknowledged()) return;
    // The kernel would also drop the router's FIN.
    this.#main.dispatch({
      type: "TcpConnectionFails",
      reason: lowTtl.text,
      why: lowTtl.why,
      isGivenUp: true,
    });
  }

  perform(action: RouteAction): void {
    switch (action.type) {
      case "sessionUp":
        this.#up(this.#main, action.negotiated);
        break;
      case "sessionDown":
        this.#rotating = undefined;
        this.#end = undefined;
        this.ribOut.close();
        this.ribIn.clear();
        this.received.sessionDown(
          action.restart,
          this.dependencies.clock.steady(),
          restartTimeSeconds * 1_000,
        );
        break;
      case "update":
        this.ribIn.receive(action.message);
        this.received.receive(action.message);
        this.dependencies.changed();
        break;
      case "refresh":
        this.ribOut.refresh(action.family, action.isFramed);
        this.scheduleFlush();
    }
  }

  moved(before: Session, after: Session): void {
    if (before.state === after.state && before.lastError === after.lastError) return;
    this.dependencies.changed();
    const { negotiated, lastError } = after;
    if (after.state === "Established" && negotiated && before.state !== "Established") {
      const { peerAS, holdTimeMs } = negotiated;
      this.dependencies.log(
        "info",
        `session established with AS ${peerAS}, hold time ${holdTimeMs / 1000} s`,
      );
    } else if (lastError && lastError !== before.lastError) {
      if (before.state === "Established") this.#logged.clear();
      this.#warn(lastError.text);
    }
  }

  /** A problem that repeats with each attempt is logged once. */
  #warn(text: string): void {
    if (this.#logged.has(text)) return;
    if (this.#logged.size >= loggedMax) this.#logged.clear();
    this.#logged.add(text);
    this.dependencies.log("warn", text);
  }

  get #main(): FsmDriver {
    return this.#fsm.main;
  }

  #startAnew(cease: CeaseReason): void {
    void this.stop(cease);
    this.start();
  }

  #rotate(): void {
    const [target, connection] = [this.target(), this.#main.connection];
    if (!target || !connection) return;
    this.#rotating = connection;
    const ended = () => {
      this.#rotating = undefined;
      this.#problem = undefined;
    };
    void rotatePassword({
      connection,
      target,
      acceptsPassword: this.dependencies.acceptsPassword,
      keepalive: () => this.#main.send({ type: "KEEPALIVE" }),
      isCurrent: () => this.#rotating === connection && this.#settings.password === target.password,
      waiting: (message) => this.reportProblem(message),
      acknowledged: () => {
        ended();
        this.dependencies.changed();
        this.dependencies.log("info", "the session continues with the new password");
      },
      givenUp: (reason) => {
        ended();
        this.#main.dispatch({ type: "TcpConnectionFails", reason });
      },
    });
  }

  #up({ local, state }: FsmDriver, negotiated: Negotiated): void {
    if (!local) throw new Error("Cannot be Established before a connection");
    this.#end = local;
    this.received.sessionUp(state.parameters.localAS, negotiated);
    const nextHops = this.#nextHops(local, negotiated);
    this.ribOut.open({ ...negotiated, localAS: state.parameters.localAS, nextHops, messageLengthMax });
    this.scheduleFlush();
  }

  #nextHops(local: LocalEnd, negotiated: Negotiated): NextHops {
    const nextHops = sessionNextHops(local, negotiated);
    const missing = missingNextHops(local, negotiated.families, nextHops);
    if (missing !== this.#missingHops) {
      this.#missingHops = missing;
      this.#problem = undefined;
      const words = [this.#connectionWarning, missing].filter((each) => each !== undefined);
      if (words.length > 0) this.reportProblem(words.join("; "));
    }
    return nextHops;
  }

  /** Sends one turn's worth of UPDATEs. The rest waits for the next turn, or until the kernel takes more. */
  flush(): void {
    let count = 0;
    while (count < turnUpdates) {
      const written = this.#writeUpdates();
      if (written === 0) return;
      count += written;
    }
    this.scheduleFlush();
  }

  /** Only a few at a time, so that the peer works on them while the next ones are packed. Returns their number. */
  #writeUpdates(): number {
    if (this.state.state !== "Established" || !this.#main.isWritable) return 0;
    const updates = this.ribOut.take(turnBytes);
    const oversized = this.ribOut.takeOversized();
    if (oversized) this.reportProblem(oversizedText(oversized));
    if (updates.length === 0) return 0;
    const now = this.dependencies.clock.steady();
    for (const { text, type = "UPDATE" } of updates) this.journal.recordSent(now, type, text);
    this.#main.write(Buffer.concat(updates.map(({ bytes }) => bytes)));
    this.dependencies.changed();
    return updates.length;
  }
}

/** What a session needs from outside. */
export interface SessionDependencies {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly random: () => number;
  readonly dial: Dial;
  readonly acceptsPassword: AcceptsPassword;
  /** Asks the worker thread to send a session's KEEPALIVEs while this thread is busy. */
  readonly keepAlive?: (order: KeepaliveOrder) => void;
  /** The process has just started, and peers may still hold the routes of the previous one. */
  readonly hasRestarted: boolean;
  /** State that users see has changed. */
  readonly changed: () => void;
  readonly log: (level: "info" | "warn", message: string) => void;
}
