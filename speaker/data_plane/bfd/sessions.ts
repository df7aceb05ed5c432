import type { TimeSource } from "#clock/mod.ts";
import { detectionTime, receiveControlPacket, timeoutAt, toMs } from "#core/bfd/mod.ts";
import type { Link } from "#core/l2/mod.ts";
import { addressFromBytes, formatAddress, type IpAddress, parseAddress } from "#core/net/mod.ts";
import type { BfdSessionSettings, BfdSessionStatus } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Datagram } from "#io/mod.ts";
import type { Source, Timed } from "../loop.ts";
import type { Problems } from "../problems.ts";
import { Echo, EchoMirror } from "./echo.ts";
import { FullLinks, nextArrival } from "./full_link.ts";
import { DrivenSession, sendsEcho, sessionParameters, tickMs } from "./session.ts";
import { kindOf, SessionBook } from "./session_book.ts";
import { type Receiver, Receivers, Sender } from "./sockets.ts";

/** Packets from unknown senders are reported at most once in this time. */
const strangersIntervalMs = 10_000;
/**
 * From this many expected packets per tick, the sockets are read at each tick and no longer wake the thread: a wake-up
 * costs more than a packet. A failure is then found up to a tick later.
 */
const batchPacketsMin = 2;
/** The minimum time between reports of counters and intervals. A change of state is reported at once. */
const countersIntervalMs = 500;
/** Reporting a session costs as much as several of its packets, so many sessions are reported less often. */
const intervalPerSessionMs = 10;

/**
 * Runs all BFD sessions of this node: passes datagrams to core/bfd and sends its answers. It runs in the data-plane
 * worker, so that a blocked main thread breaks no session.
 */
export class BfdSessions implements Timed {
  readonly #unreported = new Set<DrivenSession>();
  #reportAt: SteadyMs = -Infinity;
  readonly #receivers: Receivers;
  readonly #echo: Echo;
  readonly #fullLinks = new FullLinks();
  readonly #book = new SessionBook();
  /** Sessions that send AdminDown until the given time and are then removed. */
  readonly #leaving = new Map<DrivenSession, number>();
  #mirror: EchoMirror | undefined;
  /** No session has an earlier deadline. */
  #nearest = Infinity;
  /** When the sockets are read next. It is Infinity while they wake the thread. */
  #readAt: SteadyMs = Infinity;
  #strangersAfter = -Infinity;

  /** `changed` is called when the set of sources changes. */
  constructor(
    private readonly clock: TimeSource,
    private readonly report: (report: { type: "bfd"; sessions: BfdSessionStatus[] }) => void,
    private readonly problems: Problems,
    private readonly changed: () => void,
  ) {
    this.#receivers = new Receivers(problems, {
      received: (receiver, datagram, now) => this.#receive(receiver, datagram, now),
      discriminators: () => this.#book.discriminators(),
      changed,
    });
    this.#echo = new Echo(problems, changed);
  }

  sources(): Source[] {
    const receivers = this.#readAt === Infinity ? this.#receivers.sources() : [];
    return [...receivers, ...this.#echo.sources(), ...(this.#mirror ? [this.#mirror] : [])];
  }

  /**
   * Sets all sessions. A session whose intervals change stays up and negotiates them (RFC 5880 §6.8.3); a changed path
   * makes a new session.
   */
  set(wanted: readonly BfdSessionSettings[], now: SteadyMs): void {
    const before = new Set(this.#book.all());
    for (const settings of wanted) {
      const address = parseAddress(settings.address);
      if (!address) {
        this.problems.report(`Cannot watch "${settings.address}" by BFD: it is not an IP address`, now);
        continue;
      }
      const known = this.#book.byKey(settings.key);
      if (known) before.delete(known);
      if (known && isSameWay(known.settings, settings)) this.#adapt(known, settings, address, now);
      else {
        if (known) this.#remove(known, now);
        this.#add(settings, address, now);
      }
    }
    for (const session of before) this.#remove(session, now);
    const perTick = wanted.reduce((sum, { receiveIntervalMs }) => sum + tickMs / receiveIntervalMs, 0);
    this.#readAt = perTick >= batchPacketsMin ? now : Infinity;
    this.#openPorts(now);
    this.#nearest = now;
  }

  setLinks(links: readonly Link[], now: SteadyMs): void {
    this.#echo.setLinks(links, now);
    this.#fullLinks.setLinks(links);
    this.#nearest = now;
  }

  nextDeadline(): SteadyMs {
    return Math.min(
      this.#nearest,
      this.#readAt,
      this.#unreported.size > 0 ? this.#reportAt : Infinity,
      this.#receivers.nextDeadline(),
    );
  }

  tick(now: SteadyMs): void {
    if (this.#readAt !== Infinity) {
      this.#readAt = (Math.floor(now / tickMs) + 1) * tickMs;
      for (const receiver of this.#receivers.sources()) receiver.serve(now);
    }
    if (this.#nearest <= now) this.#expireSessions(now);
    if (this.#unreported.size > 0 && this.#reportAt <= now) {
      this.#reportAt = now + Math.max(countersIntervalMs, this.#unreported.size * intervalPerSessionMs);
      this.#report([...this.#unreported]);
      this.#unreported.clear();
    }
    this.#receivers.tick(now);
  }

  /** True if there are no sessions. */
  get isIdle(): boolean {
    return this.#book.size === 0;
  }

  /** Sends AdminDown to all peers, so that their BGP does not see a failure. */
  leave(now: SteadyMs): void {
    for (const session of this.#book.all()) this.#remove(session, now);
    this.#nearest = now;
  }

  close(): void {
    for (const session of [...this.#book.all(), ...this.#leaving.keys()]) session.close();
    this.#receivers.close();
    this.#echo.close();
    this.#mirror?.close();
  }

  #add(settings: BfdSessionSettings, address: IpAddress, now: SteadyMs): void {
    // Two sessions with the same peer, one of them AdminDown, would contradict each other.
    for (const left of [...this.#leaving.keys()]) if (left.settings.key === settings.key) this.#forget(left);
    const sender = new Sender(settings, address);
    const session = new DrivenSession(
      settings,
      sessionParameters(settings, address),
      this.#book.freeDiscriminator(),
      sender,
      {
        changed: (changed, isUrgent) => {
          // A session that is leaving is not reported: its successor may have the same key.
          if (this.#book.byKey(settings.key) === changed) {
            if (isUrgent) this.#report([changed]);
            else this.#unreported.add(changed);
          }
          this.#nearest = Math.min(this.#nearest, changed.nextDeadline());
        },
        sendEcho: (from, sequence) => this.#echo.send(from, sequence),
      },
      now,
    );
    this.#book.add(session, address);
    this.#report([session]);
  }

  #report(sessions: readonly DrivenSession[]): void {
    this.report({ type: "bfd", sessions: sessions.map((session) => session.status(this.clock)) });
  }

  #adapt(session: DrivenSession, settings: BfdSessionSettings, address: IpAddress, now: SteadyMs): void {
    session.settings = settings;
    session.apply({ type: "parameters", parameters: sessionParameters(settings, address) }, now);
    if (!sendsEcho(settings, address)) this.#echo.forget(session, now);
  }

  #remove(session: DrivenSession, now: SteadyMs): void {
    this.#book.retire(session);
    this.#echo.forget(session, now);
    this.#leaving.set(session, session.leave(now));
    this.#unreported.delete(session);
  }

  #openPorts(now: SteadyMs): void {
    const sessions = [...this.#book.all()];
    const kinds = sessions.map(kindOf);
    this.#receivers.want(kinds, now);
    const isMirrored = sessions.some(
      ({ settings, session }) =>
        session.parameters.requiredMinEchoRxIntervalMs > 0 && settings.address.includes(":"),
    );
    if (isMirrored === (this.#mirror !== undefined)) return;
    this.#mirror?.close();
    const open = () => new EchoMirror((datagram) => this.#isEchoPeer(datagram));
    this.#mirror = isMirrored
      ? this.problems.attempt(now, open, "BFD echoes of IPv6 peers are not sent back")
      : undefined;
    this.changed();
  }

  #isEchoPeer(datagram: Datagram): boolean {
    const session = this.#book.bySender({ family: "ipv6", isMultihop: false, vrf: "" }, datagram);
    return session !== undefined && session.session.parameters.requiredMinEchoRxIntervalMs > 0;
  }

  #receive({ kind, portMinimumTtl }: Receiver, datagram: Datagram, now: SteadyMs): boolean {
    const { payload, ttl } = datagram;
    const received = receiveControlPacket<DrivenSession>(
      { payload, ttl, portMinimumTtl },
      {
        byDiscriminator: (discr) => this.#book.byDiscriminator(discr),
        bySender: () => this.#book.bySender(kind, datagram),
      },
    );
    if (!("discarded" in received)) {
      const { session, packet } = received;
      session.receive(packet, now);
      session.lastPacket = nextArrival(session.lastPacket, datagram.interfaceIndex, now);
      if (session.settings.outlastsFullLink) this.#fullLinks.packetReceived(now);
      if (session.session.parameters.echoIntervalMs !== undefined)
        this.#echo.peerSeen(session, datagram, now);
      return true;
    }
    // After a restart peers still send the discriminators of the previous process.
    const session = received.session ?? this.#book.bySender(kind, datagram);
    if (session) session.discarded(received.discarded, now);
    else this.#strange(datagram, received.discarded, now);
    return false;
  }

  #strange({ source }: Datagram, why: string, now: SteadyMs): void {
    if (now < this.#strangersAfter) return;
    this.#strangersAfter = now + strangersIntervalMs;
    const address = addressFromBytes(source);
    const from = address ? formatAddress(address) : "nowhere";
    this.problems.report(`BFD packets from ${from} are dropped: ${why}`, now);
  }

  #expireSessions(now: SteadyMs): void {
    this.#nearest = Infinity;
    for (const session of this.#book.all()) this.#expireOne(session, now);
    for (const [session, until] of this.#leaving) {
      if (until > now) this.#expireOne(session, now);
      else this.#forget(session);
    }
  }

  #forget(session: DrivenSession): void {
    this.#leaving.delete(session);
    this.#book.forget(session);
    session.close();
  }

  #outlastFullLink(session: DrivenSession, now: SteadyMs): void {
    const { settings, lastPacket } = session;
    if (!settings.outlastsFullLink || !lastPacket) return;
    const detectionMs = toMs(detectionTime(session.session) ?? 0);
    const until = this.#fullLinks.waitsUntil(lastPacket, detectionMs, now);
    if (until !== undefined) session.apply({ type: "postpone", until }, now);
  }

  #expireOne(session: DrivenSession, now: SteadyMs): void {
    if (timeoutAt(session.session) <= now) this.#outlastFullLink(session, now);
    if (session.nextDeadline() <= now) session.tick(now);
    this.#nearest = Math.min(this.#nearest, session.nextDeadline());
  }
}

function isSameWay(a: BfdSessionSettings, b: BfdSessionSettings): boolean {
  return (
    a.address === b.address &&
    a.localAddress === b.localAddress &&
    a.interface === b.interface &&
    a.vrf === b.vrf &&
    a.isMultihop === b.isMultihop
  );
}
