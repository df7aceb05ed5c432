/*
 * The periodic traffic of the heartbeat ring (failure_detector.ts): the heartbeats to the nodes that monitor this one, and
 * the probes by which a node asks another member to acknowledge that it is alive.
 */
import { setNewest } from "#core/rate/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Member, Roster, Self } from "./members.ts";
import { monitoringNodesOf } from "./monitoring.ts";
import type { RingContext } from "./ring.ts";
import { monitorsPerNode } from "./timing.ts";
import type { MessageOf, Outbox } from "./wire.ts";

const openMax = 512;
/**
 * The number of direct last probes. At the onset of an overload, nine of ten may be lost before any loss has been measured. The only
 * monitoring node of a cluster of two then gets no answer in about one of 1,000 cases.
 */
const lastProbes = 64;
/** The weight of a new round trip time in the average, as in TCP (RFC 6298 §2.3). */
const roundTripWeight = 1 / 8;

interface OpenProbe {
  readonly member: Member;
  readonly askedAt: SteadyMs;
  /** Set if another member asked for this probe with `probe-for`. The `token` is from its request. */
  readonly onBehalfOf?: { readonly by: Member; readonly token: number };
}

/** Sends probes to members, directly or through other members, and acknowledges their probes. */
export class Probes {
  readonly #open = new Map<number, OpenProbe>();
  #token: number;

  constructor(
    private readonly roster: Roster,
    private readonly self: Self,
    private readonly outbox: Outbox,
    private readonly random: () => number,
    lastToken = 0,
  ) {
    this.#token = lastToken;
  }

  ask(member: Member, now: SteadyMs): void {
    const token = this.#note({ member, askedAt: now });
    this.outbox.send(member, { kind: "probe", token, digest: this.roster.digest });
  }

  /** Asks the helper to probe the target, and to relay the acknowledgment. */
  askThrough(helper: Member, target: Member, now: SteadyMs): void {
    const token = this.#note({ member: target, askedAt: now });
    const boot = target.status?.boot ?? 0;
    this.outbox.send(helper, { kind: "probe-for", token, target: target.id, boot });
  }

  /** Sends the last probes before a member is declared dead, directly and through up to `helpers` other members. */
  verify(target: Member, helpers: number, now: SteadyMs): void {
    const others = this.roster.living().filter((each) => each !== target && !each.monitoring.suspicion);
    for (let count = 0; count < lastProbes; count++) this.ask(target, now);
    for (let count = 0; count < helpers; count++) {
      const [helper] = others.splice(Math.floor(this.random() * others.length), 1);
      if (helper) this.askThrough(helper, target, now);
    }
  }

  answer(by: Member, { token }: MessageOf<"probe">): void {
    const { id: target, boot } = this.self;
    this.outbox.send(by, { kind: "ack", token, target, boot, digest: this.roster.digest });
  }

  /** Probes a member on behalf of another one. */
  askFor(by: Member, { token, target, boot }: MessageOf<"probe-for">, now: SteadyMs): void {
    const member = this.roster.byId(target);
    if (member?.status?.boot !== boot) return;
    const own = this.#note({ member, askedAt: now, onBehalfOf: { by, token } });
    this.outbox.send(member, { kind: "probe", token: own, digest: this.roster.digest });
  }

  /** Handles an acknowledgment. If it answers an open probe indirectly, the result is the member that it shows to be alive. */
  answered(from: Member, { token, target, boot }: MessageOf<"ack">, now: SteadyMs): Member | undefined {
    const probe = this.#open.get(token);
    if (probe?.member.id !== target || probe.member.status?.boot !== boot) return undefined;
    this.#open.delete(token);
    if (from !== probe.member) return probe.member;
    const { onBehalfOf } = probe;
    if (onBehalfOf)
      this.outbox.send(onBehalfOf.by, {
        kind: "ack",
        token: onBehalfOf.token,
        target,
        boot,
        digest: this.roster.digest,
      });
    else {
      const before = from.stats.roundTripMs ?? now - probe.askedAt;
      from.stats.roundTripMs = before + (now - probe.askedAt - before) * roundTripWeight;
    }
    return undefined;
  }

  #note(probe: OpenProbe): number {
    // Token 0 is a greeting, which gets no answer.
    this.#token = (this.#token + 1) >>> 0 || 1;
    setNewest(this.#open, this.#token, probe, openMax);
    return this.#token;
  }
}

/** For this long after a change in the ring, members outside it are probed in each interval, and later once in `rareMs`. */
const recentMs = 60_000;
const rareMs = 1_000;
/**
 * Each interval probes only a share of the members outside the ring, so that all have had their turn after this many
 * intervals. An isolated node, for which all members are outside, thus finds the others again without a burst of
 * probes.
 */
const intervalsPerCycle = 8;
/** The limit of those probes in one interval. With more than 64 such members, a cycle takes longer. */
const askedMax = 8;
/** The number of extra probes in each interval after the start, until the node knows who is alive. */
const askedAtStart = 5;

/**
 * Keeps probing the members outside the ring, which are dead or have not been seen yet, so that a partition heals. Only the
 * members that would monitor a node probe it, which limits the traffic.
 */
class Outside {
  #turn = 0;
  #changedAt: SteadyMs = -Infinity;
  #nextAt: SteadyMs = -Infinity;
  #version = -1;
  #list: Member[] = [];

  constructor(
    private readonly roster: Roster,
    private readonly probes: Probes,
  ) {}

  tick(now: SteadyMs): void {
    if (this.roster.areUnknownPresumed) {
      this.#ask(this.#unknown(), askedAtStart, now);
      return;
    }
    if (this.#version !== this.roster.version) {
      this.#version = this.roster.version;
      this.#list = this.#own();
      this.#changedAt = now;
    }
    if (now < this.#nextAt && now - this.#changedAt > recentMs) return;
    this.#nextAt = now + rareMs;
    this.#ask(this.#list, Math.min(askedMax, Math.ceil(this.#list.length / intervalsPerCycle)), now);
  }

  /** Returns the members whose status is unknown, nearest first. */
  #unknown(): Member[] {
    const others = [...this.roster.walk("after", this.roster.ownId)];
    return others.flatMap((each) => (each && !each.status ? [each] : []));
  }

  /** Returns the members outside the ring that this node would monitor: those up to the fifth living one before it. */
  #own(): Member[] {
    const own: Member[] = [];
    let passed = 0;
    for (const each of this.roster.walk("before", this.roster.ownId)) {
      if (!each) continue;
      if (!each.isAlive) own.push(each);
      else if (++passed === monitorsPerNode) break;
    }
    return own;
  }

  #ask(list: readonly Member[], count: number, now: SteadyMs): void {
    for (let asked = 0; asked < Math.min(count, list.length); asked++) {
      const member = list[this.#turn++ % list.length];
      if (member) this.probes.ask(member, now);
    }
  }
}

/** The interval of the probes to random members, which measure the round trip time and compare the members' digests. */
const randomProbeMs = 1_000;
/** The interval of the random probes if all members monitor each other. Their heartbeats then compare all digests anyway. */
const smallRingProbeMs = 10_000;
/** A newly started speaker counts as joining for this long after its last datagram. */
const joiningMs = 3_000;
const backupsRepeatMs = 5_000;
/**
 * The limit of backup nodes that a node names to its monitoring nodes. The backup nodes take over its addresses when it
 * fails, so the monitoring node that detects the failure tells them before all other members.
 */
export const backupsMax = 32;

/** In each interval, sends heartbeats to the monitoring nodes, and probes members that are overdue or outside the ring. */
export class Heartbeat {
  readonly #outside: Outside;
  /** A cache that is computed once for each version of the roster. `isWhole` is true if all members are in the ring. */
  #ring: { version: number; monitors: readonly Member[]; isWhole: boolean } | undefined;
  #beatNumber: number;
  #nextBeatAt: SteadyMs = Infinity;
  #nextRandomProbeAt: SteadyMs = -Infinity;
  #backups: readonly string[] = [];
  #hadBackups = false;
  #backupsSentAt = new Map<Member, SteadyMs>();

  constructor(private readonly context: RingContext) {
    this.#beatNumber = context.countersStartAt;
    this.#outside = new Outside(context.roster, context.probes);
  }

  get isBeating(): boolean {
    return this.#nextBeatAt !== Infinity;
  }

  get backups(): readonly string[] {
    return this.#backups;
  }

  nextDeadline(): SteadyMs {
    return this.#nextBeatAt;
  }

  /** Starts or stops the heartbeats, which are sent only while there are peers. */
  peersChanged(now: SteadyMs): void {
    this.#backupsSentAt.clear();
    if (this.context.roster.size === 0) this.stop();
    else if (!this.isBeating) this.#nextBeatAt = now;
  }

  stop(): void {
    this.#nextBeatAt = Infinity;
  }

  setBackups(nodes: readonly string[]): void {
    const backups = nodes.slice(0, backupsMax);
    if (backups.join() !== this.#backups.join()) this.#backupsSentAt.clear();
    this.#backups = backups;
    this.#hadBackups ||= backups.length > 0;
  }

  tick(now: SteadyMs): void {
    const { timing, awareness, detector, sync } = this.context;
    const lateMs = now - this.#nextBeatAt;
    const isLate = lateMs > timing.lateMs;
    if (isLate) {
      awareness.worse(now);
      detector.shift(lateMs, now);
    }
    // Heartbeats leave at multiples of the interval. A speaker's clock starts at the wall time, so on nodes with NTP they
    // leave and arrive together, and the CPU sleeps in between. Missed heartbeats are not sent later.
    this.#nextBeatAt = (isLate ? now : now - (now % timing.intervalMs)) + timing.intervalMs;
    awareness.tick(now);
    this.#beat(lateMs, now);
    detector.tick(now);
    this.#outside.tick(now);
    sync.pump(now);
    if (now >= this.#nextRandomProbeAt) this.#probeRandomMember(now);
  }

  #beat(lateMs: number, now: SteadyMs): void {
    const { roster, self, outbox, awareness, detector } = this.context;
    const { incarnation } = self;
    const { digest } = roster;
    const beat = {
      kind: "beat",
      number: ++this.#beatNumber >>> 0,
      incarnation,
      lateMs,
      awareness: awareness.level,
      digest,
      receivesLittle: detector.monitoredNodes().some(({ loss }) => loss.isHeavy(now)) || undefined,
    } as const;
    for (const monitor of this.#monitors(now)) {
      outbox.send(monitor, beat);
      this.#sendBackups(monitor, now);
    }
  }

  /** Joining members get heartbeats too, because two new members would otherwise wait for each other forever. */
  #monitors(now: SteadyMs): readonly Member[] {
    const { roster, self } = this.context;
    if (this.#ring?.version !== roster.version)
      this.#ring = {
        version: roster.version,
        monitors: monitoringNodesOf(roster, undefined, self.zone).filter((each) => each !== undefined),
        isWhole: roster.members().every((each) => roster.isInRing(each)),
      };
    const { monitors, isWhole } = this.#ring;
    if (isWhole) return monitors;
    const isJoining = ({ newRun }: Member) => newRun !== undefined && now - newRun.heardAt < joiningMs;
    const withJoining = monitoringNodesOf(
      roster,
      undefined,
      self.zone,
      (each) => roster.isInRing(each) || isJoining(each),
    );
    return [...new Set([...monitors, ...withJoining])].filter((each) => each !== undefined);
  }

  #sendBackups(monitor: Member, now: SteadyMs): void {
    const { roster, outbox } = this.context;
    const sentAt = this.#backupsSentAt.get(monitor) ?? -Infinity;
    // A node that has never had backups need not send an empty list.
    if (now - sentAt < backupsRepeatMs || !this.#hadBackups) return;
    this.#backupsSentAt.set(monitor, now);
    outbox.send(monitor, {
      kind: "backups",
      backups: this.#backups.flatMap((node) => roster.get(node)?.id ?? []),
    });
  }

  /** Comparing digests with neighbours alone would take long to repair the whole ring. */
  #probeRandomMember(now: SteadyMs): void {
    const { roster, detector, probes, random } = this.context;
    const isRare =
      roster.size <= monitorsPerNode &&
      roster.members().every(({ isAlive, stats }) => isAlive && stats.roundTripMs !== undefined);
    this.#nextRandomProbeAt = now + (isRare ? smallRingProbeMs : randomProbeMs);
    const pick = (list: readonly Member[]) => list[Math.floor(random() * list.length)];
    const chosen = new Set([pick(roster.living()), pick(detector.monitoredNodes())]);
    for (const member of chosen) if (member) probes.ask(member, now);
  }
}
