/*
 * Combines the speakers' Pods and the two failure detectors, the heartbeat ring and memberlist, into one list of the other
 * speakers.
 */
import type { NodeState } from "#core/membership/memberlist/mod.ts";
import { Cell, ComputedTable, Table } from "#core/table/mod.ts";
import { type Moment, momentAt, ringGraceMs, type SteadyMs, type WallMs } from "#core/time/mod.ts";

/** What is needed of a speaker's Pod. */
export interface SpeakerPod {
  readonly nodeName?: string;
  readonly podIP?: string;
  readonly ready: boolean;
}

/** Another speaker as memberlist sees it. */
export interface GossipMember {
  readonly node: string;
  readonly address: string;
  readonly port: number;
  readonly state: NodeState;
  /** When the current state began. */
  readonly since: WallMs;
  readonly incarnation: number;
  /** The minimum, maximum and current version of memberlist's protocol. */
  readonly protocol: readonly number[];
  /** 1 for one of our speakers, and absent for MetalLB's. */
  readonly capability?: number;
  /** The UDP port of the speaker's heartbeat ring. */
  readonly fastPort?: number;
  /** The round trip time of the last direct probe. */
  readonly rttMs?: number;
  /** The members that suspect this one, while its state is "suspect". */
  readonly accusers?: readonly string[];
}

/** Another speaker, as all sources together show it. */
export interface KnownSpeaker {
  readonly node: string;
  readonly address: string;
  readonly state: "alive" | "dead" | "left";
  /** When the current state began. */
  readonly since: WallMs;
  /** The time of the last heartbeat, if there was one. */
  readonly lastHeardAt?: WallMs;
  /** The source of the state. It is "pod" while neither failure detector knows the speaker, and only its Pod is known. */
  readonly by: "ring" | "memberlist" | "pod";
  /** See {@link Members.isCapable}. */
  readonly isCapable: boolean;
  /** The speaker's messages cannot be read with this speaker's secret. */
  readonly hasOtherKey?: true;
  /** The round trip time of memberlist's last probe. */
  readonly roundTripMs?: number;
  /** memberlist's view of the speaker, even if another source decides its state. */
  readonly gossip?: GossipMember;
}

interface RingVerdict {
  readonly state: KnownSpeaker["state"];
  readonly since: Moment;
  readonly lastHeardAt: WallMs;
}

/** If this thread wakes later than this, the ring's report may still be unread, and gets this much time. */
const lateMs = 500;

/**
 * The speakers of the cluster. Their Pods and memberlist show which speakers exist. Whether one is alive comes from the
 * first of these sources that knows it:
 *
 * 1. The heartbeat ring is seconds faster, and its heartbeats prove that the thread that answers ARP and NDP runs.
 * 2. memberlist is the only source for MetalLB's speakers, and for ours if the ring's port is blocked. A newly blocked port
 *    looks like a failure to the ring, but the speaker answers in memberlist, either before it is declared dead or by
 *    refuting that.
 * 3. A speaker that neither source knows is alive while its Pod is ready. Once all speakers have had time to send a
 *    heartbeat and at least one was received, it is dead instead. If none was ever received, the Pods decide, so that not
 *    every node believes it is alone.
 */
export class Members {
  readonly #node: string;
  /** MetalLB's "memberlist disabled": every known node counts as having a speaker. */
  readonly #isDisabled: boolean;
  readonly #pods = new Table<{ address: string; isReady: boolean; since: WallMs; hasOtherKey?: true }>();
  readonly #verdicts = new Table<RingVerdict>();
  readonly #gossip = new Table<GossipMember>(Object.is);
  readonly #gossipSince = new WeakMap<GossipMember, SteadyMs>();
  /** The speakers that are alive for memberlist but not for the ring, and until when their heartbeats are awaited. */
  readonly #awaited = new Map<string, SteadyMs>();
  /** The speakers whose heartbeats did not arrive in time. They are treated like MetalLB's speakers until heartbeats arrive. */
  readonly #outsideRing = new Table<true>();
  readonly #isSettled = new Cell(false);
  readonly #speakers = new ComputedTable<KnownSpeaker>(() => {
    const nodes = new Set([...this.#pods.keys(), ...this.#gossip.keys()]);
    const speakers = [...nodes].flatMap((node) => this.#speakerOn(node) ?? []);
    return new Map(speakers.map((speaker) => [speaker.node, speaker]));
  });

  constructor(node: string, { isDisabled = false } = {}) {
    this.#node = node;
    this.#isDisabled = isDisabled;
  }

  get revision(): number {
    return this.#speakers.revision;
  }

  get isSettled(): boolean {
    return this.#isSettled.get();
  }

  /** Notes that the ring's startup is over, so that every live speaker has had time to send a heartbeat. */
  settle(): void {
    this.#isSettled.set(true);
  }

  /** Sets the speakers' current Pods. */
  setPods(pods: Iterable<SpeakerPod>, now: WallMs): void {
    const present = new Set<string>();
    for (const pod of pods) {
      if (pod.nodeName === undefined || pod.podIP === undefined || pod.nodeName === this.#node) continue;
      if (present.has(pod.nodeName) && !pod.ready) continue;
      present.add(pod.nodeName);
      const before = this.#pods.get(pod.nodeName);
      const isSame = before?.address === pod.podIP && before.isReady === pod.ready;
      const hasOtherKey = pod.ready ? before?.hasOtherKey : undefined;
      if (!isSame)
        this.#pods.put(pod.nodeName, { address: pod.podIP, isReady: pod.ready, since: now, hasOtherKey });
      if (before && before.address !== pod.podIP) this.#forget(pod.nodeName, pod.podIP);
    }
    for (const node of this.#pods.keys()) if (!present.has(node)) this.#pods.put(node, undefined);
    for (const [node, member] of this.#gossip)
      if (!present.has(node) && !isThere(member)) this.#gossip.put(node, undefined);
    // The ring keeps a member that memberlist still has, and does not repeat its verdict when the next Pod is seen.
    for (const node of this.#verdicts.keys())
      if (!present.has(node) && !this.#gossip.has(node)) this.#verdicts.put(node, undefined);
    for (const node of this.#outsideRing.keys())
      if (!this.#gossip.has(node)) this.#outsideRing.put(node, undefined);
  }

  /**
   * Applies a change of state from the heartbeat ring. Returns true if the node was dead and is alive again. After a
   * partition, both sides may then have announced its addresses.
   */
  updateFromRing(node: string, state: KnownSpeaker["state"], lastHeardAt: WallMs, since: Moment): boolean {
    const before = this.get(node)?.state;
    this.#verdicts.put(node, { state, since, lastHeardAt });
    if (state !== "dead") this.#outsideRing.put(node, undefined);
    return before === "dead" && this.get(node)?.state === "alive";
  }

  /** The ring found the node dead, but its speaker has just answered on memberlist's port. */
  setOutsideRing(node: string, lastHeardAt: WallMs, since: Moment): void {
    this.updateFromRing(node, "dead", lastHeardAt, since);
    if (this.#gossip.has(node)) this.#outsideRing.put(node, true);
  }

  /** Applies memberlist's state of a member; returns the same as {@link updateFromRing}. */
  updateFromMemberlist(member: GossipMember, now: Moment): boolean {
    const before = this.get(member.node)?.state;
    if (member.node !== this.#node) {
      this.#gossip.put(member.node, member);
      const pod = this.#pods.get(member.node);
      if (pod && member.state === "alive") this.#pods.put(member.node, { ...pod, hasOtherKey: undefined });
      this.#gossipSince.set(member, momentAt(member.since, now).steadyMs);
    }
    return before === "dead" && this.get(member.node)?.state === "alive";
  }

  /**
   * Notes that a message from this address did not fit the secret, and returns whether that is new. Anybody can send such a
   * message in the name of a member, so it is ignored for a member that memberlist reports alive.
   */
  noteOtherKey(address: string): boolean {
    const [node = "", pod] = [...this.#pods].find(([, each]) => each.address === address) ?? [];
    if (!pod || pod.hasOtherKey || this.#gossip.get(node)?.state === "alive") return false;
    this.#pods.put(node, { ...pod, hasOtherKey: true });
    return true;
  }

  /**
   * Returns the speakers whose heartbeats are no longer awaited, so that memberlist decides on them from now on. Call it
   * after each update and at {@link nextDeadline}.
   */
  review(steadyMs: SteadyMs): string[] {
    for (const node of this.#awaited.keys()) if (!this.#isAwaited(node)) this.#awaited.delete(node);
    const found: string[] = [];
    for (const node of this.#gossip.keys()) {
      if (!this.#isAwaited(node) || this.#isSuspect(node)) continue;
      const endsAt = this.#awaited.get(node) ?? steadyMs + ringGraceMs;
      if (steadyMs < endsAt) this.#awaited.set(node, endsAt);
      else if (steadyMs > endsAt + lateMs) this.#awaited.set(node, steadyMs + lateMs);
      else {
        this.#awaited.delete(node);
        this.#outsideRing.put(node, true);
        found.push(node);
      }
    }
    return found;
  }

  nextDeadline(): SteadyMs {
    return Math.min(...Array.from(this.#awaited, ([node, at]) => (this.#isSuspect(node) ? Infinity : at)));
  }

  /** The speakers that memberlist reports dead or left. */
  goneForMemberlist(): string[] {
    return [...this.#gossip.values()].filter((member) => !isThere(member)).map(({ node }) => node);
  }

  isAlive(node: string): boolean {
    if (node === this.#node || this.#isDisabled) return true;
    return this.get(node)?.state === "alive";
  }

  /**
   * Whether the node's speaker sends facts and takes part in handovers: the ring knows it, or its memberlist metadata
   * shows that it is ours. MetalLB's do not, nor do those that the ring cannot reach.
   */
  isCapable(node: string): boolean {
    if (this.#outsideRing.has(node)) return false;
    const verdict = this.#verdicts.get(node);
    const gossip = this.#gossip.get(node);
    if (node === this.#node || gossip?.capability !== undefined) return true;
    return verdict !== undefined && !this.#isSuperseded(verdict, gossip);
  }

  /** Whether the heartbeat ring knows every other speaker to be alive. */
  get areAllInRing(): boolean {
    const isInRing = (node: string): boolean => this.#verdicts.get(node)?.state === "alive";
    return (
      this.#pods.keys().every(isInRing) &&
      this.#gossip.values().every((member) => isInRing(member.node) || !isThere(member))
    );
  }

  get(node: string): KnownSpeaker | undefined {
    return this.#speakers.get(node);
  }

  /** Returns the other speakers, sorted by the names of their nodes. */
  list(): KnownSpeaker[] {
    return [...this.#speakers.values()].sort((a, b) => (a.node < b.node ? -1 : 1));
  }

  #speakerOn(node: string): KnownSpeaker | undefined {
    const pod = this.#pods.get(node);
    const gossip = this.#gossip.get(node);
    // A node without a Pod has no speaker, unless memberlist reaches one there, whatever the API server reports.
    const address = pod?.address ?? (gossip && isThere(gossip) ? gossip.address : undefined);
    if (address === undefined) return undefined;
    return {
      node,
      address,
      ...this.#liveness(node),
      isCapable: this.isCapable(node),
      hasOtherKey: pod?.hasOtherKey,
      gossip,
      roundTripMs: gossip?.rttMs,
    };
  }

  #liveness(node: string): Pick<KnownSpeaker, "state" | "since" | "lastHeardAt" | "by"> {
    const verdict = this.#verdicts.get(node);
    const gossip = this.#gossip.get(node);
    if (verdict && !this.#outsideRing.has(node) && !this.#isSuperseded(verdict, gossip))
      return { ...verdict, since: verdict.since.wallMs, by: "ring" };
    if (gossip) return { state: stateOf(gossip), since: gossip.since, by: "memberlist" };
    const { isReady = false, since = 0 } = this.#pods.get(node) ?? {};
    const hasContact = this.#verdicts.size > 0 || this.#gossip.size > 0;
    const isBelieved = isReady && !(this.isSettled && hasContact);
    return { state: isBelieved ? "alive" : "dead", since, by: "pod" };
  }

  #isAwaited(node: string): boolean {
    const verdict = this.#verdicts.get(node);
    const gossip = this.#gossip.get(node);
    if (!gossip || !isThere(gossip) || gossip.capability === undefined || this.#outsideRing.has(node))
      return false;
    // The ring's "dead" is passed on to memberlist at once, so "alive" is a refutation. Its "left" is not passed on.
    return !verdict || verdict.state === "dead" || this.#isSuperseded(verdict, gossip);
  }

  /**
   * The wait for heartbeats neither begins nor ends while memberlist suspects a node. Nor does it begin anew, because a node
   * behind a firewall is suspected at each probe.
   */
  #isSuspect(node: string): boolean {
    return this.#gossip.get(node)?.state === "suspect";
  }

  /** The Pod was replaced, so verdicts about the old one are dropped, unless memberlist knows the new one already. */
  #forget(node: string, address: string): void {
    this.#verdicts.put(node, undefined);
    if (this.#gossip.get(node)?.address !== address) this.#gossip.put(node, undefined);
  }

  /**
   * The ring's last verdict was about an earlier run: MetalLB's speaker runs there now, or ours came back after its
   * goodbye.
   */
  #isSuperseded(verdict: RingVerdict, gossip: GossipMember | undefined): boolean {
    if (verdict.state === "alive" || !gossip || !isThere(gossip)) return false;
    if (gossip.capability === undefined) return true;
    return verdict.state === "left" && (this.#gossipSince.get(gossip) as SteadyMs) > verdict.since.steadyMs;
  }
}

/** A suspect member counts as alive until the verdict, as in memberlist's own list. */
function isThere({ state }: GossipMember): boolean {
  return state === "alive" || state === "suspect";
}

function stateOf(member: GossipMember): KnownSpeaker["state"] {
  if (isThere(member)) return "alive";
  return member.state === "left" ? "left" : "dead";
}
