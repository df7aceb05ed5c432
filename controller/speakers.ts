import type { BgpSessionRow, Move, SpeakerFactsState, SpeakerState } from "#core/cluster/mod.ts";
import type { BgpPeer, ConfigIssue, NodeNetwork } from "#core/config/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
import type { SpeakerDetail, SpeakerRow, Topic } from "#core/report/mod.ts";
import { type Clock, type Informer, type Logger, type PodView, sleep } from "#k8s/mod.ts";
import { idleWaitSeconds } from "#server/speaker/mod.ts";
import { AnnouncerIndex } from "./announcers.ts";
import { MoveHistory } from "./moves.ts";
import { speakerFacts } from "./speaker_facts.ts";
import { followSpeaker, type SpeakerFetch } from "./speaker_link.ts";

interface Parts {
  pods: Informer<PodView>;
  fetch: SpeakerFetch;
  clock: Clock;
  token(): Promise<string | undefined>;
  log: Logger;
  signal: AbortSignal;
  /** The cluster is read once: a speaker that does not answer is reported at once. */
  isSingleReading?: boolean;
  /** The BGPPeers that select the node. */
  peersOn?(node: string): readonly BgpPeer[];
  /** The speakers' reports about these addresses and Services have changed. */
  changed(topics: Topic[], touched: Touched): void;
}

export interface Touched {
  addresses: Set<string>;
  services: Set<string>;
  /** The set of nodes whose speakers answer has changed. */
  hasOtherNodes: boolean;
}

interface Followed {
  pod: PodView;
  state?: SpeakerState;
  /** Its first report is no longer waited for. */
  isOverdue?: true;
  lastSeen?: number;
  /** Since when the speaker does not answer, and the error. */
  silent?: { at: number; problem: string; isLogged?: true };
  stop: AbortController;
  /** Aborted to ask the speaker at once whether it is still there. */
  doubt: AbortController;
}

/** A Pod has its address before its speaker listens: silence counts only after this time. */
const startMs = 10_000;

/** A speaker that has never answered may still be pulling its image. After this time its node counts as lost. */
const firstReportMs = 300_000;

/** The limit of polls per second for all speakers together while a console is open. */
const pollsPerSecond = 20;

/** The state of every speaker, followed from the start of its Pod to its end. */
export class Speakers {
  readonly announcers = new AnnouncerIndex();
  readonly #parts: Parts;
  readonly #followed = new Map<string, Followed>();
  readonly #moves = new MoveHistory();
  #living: ReadonlySet<string> | undefined;
  #isWatched = false;
  /** Pods that were deleted within {@link startMs}: their successors may not exist yet. */
  #replaced = 0;
  /** Pods that run with `--ignore-exclude-lb`. */
  #ignoringLabel = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.pods.subscribe({
      changed: (after, before) => this.#follow(after, before),
      removed: (before) => this.#forget(before),
    });
  }

  /** While a console is open, polls are short, so that a speaker that hangs shows within seconds. */
  watched(isWatched: boolean): void {
    this.#isWatched = isWatched;
    if (isWatched) for (const followed of this.#followed.values()) askAtOnce(followed);
  }

  #waitSeconds(): number {
    if (!this.#isWatched) return idleWaitSeconds;
    return Math.min(idleWaitSeconds, Math.max(1, Math.ceil(this.#followed.size / pollsPerSecond)));
  }

  rows(): SpeakerRow[] {
    return [...this.#followed.values()].map(toRow).sort((a, b) => compare(a.node, b.node));
  }

  /** Sessions of every node. If a speaker does not answer, each of its configured sessions counts as down. */
  sessions(): BgpSessionRow[] {
    const rows = [...this.#followed.values()].flatMap((followed) => this.#lostSessions(followed));
    for (const { node, sessions, bfd = [] } of this.announcers.states()) {
      for (const session of sessions) {
        const bfdSession = bfd.find(({ peers }) => peers.includes(session.peer));
        rows.push({ node, ...session, ...(bfdSession && { bfdSession }) });
      }
    }
    return rows.sort((a, b) => compare(a.node, b.node) || compare(a.peer, b.peer));
  }

  #lostSessions({ pod, state, silent }: Followed): BgpSessionRow[] {
    const node = state?.node ?? pod.nodeName;
    if (!silent || node === undefined || this.answersOn(node)) return [];
    // MetalLB's speakers never answer here; the other speakers report that they are alive.
    if (!state && this.livesOn(node)) return [];
    const text = `the speaker on ${node} does not answer: ${silent.problem}`;
    return (this.#parts.peersOn?.(node) ?? []).map((peer) => ({
      node,
      peer: peer.name,
      address: peer.peerAddress ? formatAddress(peer.peerAddress) : (peer.interface ?? ""),
      port: peer.peerPort,
      myASN: peer.myASN,
      ...(peer.peerASN !== undefined && { peerASN: peer.peerASN }),
      ...(peer.vrf !== undefined && { vrf: peer.vrf }),
      state: "Idle",
      ...{ since: silent.at, downSince: silent.at },
      lastError: { at: silent.at, text },
      ...{ prefixesSent: 0, prefixesReceived: 0, flaps: 0, capabilities: [] },
    }));
  }

  moves(limit: number): Move[] {
    return this.#moves.list(limit);
  }

  /** Issues that speakers report, each with their nodes. */
  issues(): { issue: ConfigIssue; nodes: string[] }[] {
    const found = new Map<string, { issue: ConfigIssue; nodes: string[] }>();
    for (const { node, issues } of this.announcers.states()) {
      for (const issue of issues) {
        const key = `${issue.kind} ${issue.name} ${issue.path} ${issue.message}`;
        const known = found.get(key);
        if (known) known.nodes.push(node);
        else found.set(key, { issue, nodes: [node] });
      }
    }
    return [...found.values()];
  }

  /** Next hops of the nodes' default routes, from the speakers that answer. */
  gateways(): string[] {
    return [...new Set([...this.announcers.states()].flatMap(({ gateways = [] }) => gateways))];
  }

  /** The last report of each node's interfaces; undefined while one is still to come. */
  networks(): Map<string, NodeNetwork> | undefined {
    if (this.#replaced > 0) return undefined;
    const networks = new Map<string, NodeNetwork>();
    for (const { pod, state, isOverdue } of this.#followed.values()) {
      if (state?.facts) networks.set(state.node, speakerFacts(state.facts));
      else if (!isOverdue || this.livesOn(pod.nodeName ?? "")) return undefined;
    }
    return networks.size > 0 ? networks : undefined;
  }

  /** Whether speakers announce from nodes with the exclude label, as the arguments of their Pods say. */
  ignoresExcludeLabel(): boolean {
    return this.#ignoringLabel > 0;
  }

  doAnyAnswer(): boolean {
    for (const _ of this.announcers.states()) return true;
    return false;
  }

  /** Whether the speaker on that node answers. */
  answersOn(node: string): boolean {
    return this.announcers.stateOf(node) !== undefined;
  }

  /**
   * Whether a speaker on that node is alive: it answers, or others report it alive, as they do with MetalLB's own
   * speakers.
   */
  livesOn(node: string): boolean {
    this.#living ??= living(this.announcers.states());
    return this.#living.has(node);
  }

  /** The facts that the speaker on that node sends to the others. */
  factsOn(node: string): SpeakerFactsState | undefined {
    return this.announcers.stateOf(node)?.facts;
  }

  /** The node that announces the address now; if there are several, the latest. */
  announcerOf(address: string): string | undefined {
    const [first, ...others] = this.announcers.answeringFor(address);
    if (first === undefined || others.length === 0) return first;
    const since = (node: string) => this.announcers.layer2Of(address).get(node)?.since ?? 0;
    return others.reduce((latest, node) => (since(node) > since(latest) ? node : latest), first);
  }

  detail(node: string): SpeakerDetail | undefined {
    const found = [...this.#followed.values()].map(toRow).find((row) => row.node === node);
    const state = this.announcers.stateOf(node);
    if (!found) return undefined;
    return {
      ...found,
      interfaces: state?.interfaces ?? [],
      fellows: state?.members ?? [],
      conflicts: state?.conflicts ?? [],
      ...(state?.ring && { ring: state.ring }),
      ...(state?.facts && { facts: state.facts }),
    };
  }

  /** Speakers that do not answer, with the time since when. */
  silent(): { node: string; problem: string; at: number }[] {
    return [...this.#followed.values()].flatMap((followed) => {
      const { pod, silent } = followed;
      if (!silent || this.#isStarting(followed)) return [];
      return [{ node: pod.nodeName ?? pod.name, at: silent.at, problem: silent.problem }];
    });
  }

  #isStarting({ state, silent }: Followed): boolean {
    const { clock, isSingleReading } = this.#parts;
    return !state && !isSingleReading && clock.now() - (silent?.at ?? 0) < startMs;
  }

  #follow(pod: PodView, before: PodView | undefined): void {
    const key = `${pod.namespace}/${pod.name}`;
    const known = this.#followed.get(key);
    if (known && before?.podIP === pod.podIP && before?.nodeName === pod.nodeName) {
      known.pod = pod;
      return;
    }
    if (before) this.#forget(before);
    const followed: Followed = { pod, stop: new AbortController(), doubt: new AbortController() };
    this.#followed.set(key, followed);
    if (pod.ignoresExcludeLabel) this.#ignoringLabel++;
    this.#parts.changed(["speakers"], { ...nothing(), hasOtherNodes: pod.ignoresExcludeLabel === true });
    this.#later(firstReportMs, followed.stop.signal, () => {
      followed.isOverdue = true;
      return !followed.state?.facts;
    });
    const { podIP } = pod;
    if (podIP === undefined) return;
    const { fetch, clock, token, log, signal } = this.#parts;
    followSpeaker({
      pod: { ...pod, podIP },
      fetch,
      clock,
      token,
      signal: AbortSignal.any([signal, followed.stop.signal]),
      waitSeconds: () => this.#waitSeconds(),
      doubt: () => followed.doubt.signal,
      answered: (state) => this.#answered(followed, state),
      silent: (problem) => this.#silent(followed, problem),
    }).catch((error: unknown) => log.error("following a speaker ended", { pod: key, error: String(error) }));
  }

  #forget(pod: PodView): void {
    const key = `${pod.namespace}/${pod.name}`;
    const followed = this.#followed.get(key);
    if (!followed) return;
    followed.stop.abort();
    this.#followed.delete(key);
    if (followed.pod.ignoresExcludeLabel) this.#ignoringLabel--;
    if (followed.state?.facts) {
      this.#replaced++;
      this.#later(startMs, this.#parts.signal, () => --this.#replaced === 0);
    }
    this.#withdraw(followed);
  }

  /** `update` returns whether {@link networks} may have changed. */
  #later(delayMs: number, stop: AbortSignal, update: () => boolean): void {
    const signal = AbortSignal.any([stop, this.#parts.signal]);
    void sleep(this.#parts.clock, delayMs, signal).then(() => {
      if (!signal.aborted && update()) this.#parts.changed(["configuration"], nothing());
    });
  }

  #answered(followed: Followed, state: SpeakerState): void {
    const before = followed.state;
    if (followed.silent?.isLogged) this.#parts.log.info("speaker answers again", { node: state.node });
    followed.state = state;
    followed.lastSeen = this.#parts.clock.now();
    delete followed.silent;
    const hasOtherNodes =
      !this.answersOn(state.node) ||
      !Bun.deepEquals(before?.facts, state.facts) ||
      membersText(before) !== membersText(state);
    if (hasOtherNodes) {
      this.#living = undefined;
      this.#askLost(lostIn(state).difference(lostIn(before)));
    }
    const touched = { ...this.announcers.set(state.node, state), hasOtherNodes };
    const topics: Topic[] = ["speakers"];
    const hasMoved = this.#moves.add([...new Set(state.moves).difference(new Set(before?.moves))]);
    if (hasMoved || touched.addresses.size > 0) topics.push("layer2");
    if (!Bun.deepEquals(before?.sessions, state.sessions) || touched.services.size > 0) topics.push("bgp");
    const isJudgedAnew =
      !Bun.deepEquals(before?.facts?.interfaces, state.facts?.interfaces) ||
      before === undefined ||
      !Bun.deepEquals(before?.issues ?? [], state.issues) ||
      !Bun.deepEquals(before?.gateways, state.gateways);
    if (isJudgedAnew) topics.push("configuration");
    this.#parts.changed(topics, touched);
  }

  /** A node that fails closes no connection, but the other speakers report it within a second. */
  #askLost(nodes: ReadonlySet<string>): void {
    if (nodes.size === 0) return;
    for (const followed of this.#followed.values())
      if (nodes.has(followed.pod.nodeName ?? "")) askAtOnce(followed);
  }

  #silent(followed: Followed, problem: string): void {
    const { clock, log } = this.#parts;
    const known = followed.silent;
    const silent: Followed["silent"] = { ...(known ?? { at: clock.now() }), problem };
    followed.silent = silent;
    if (!silent.isLogged && !this.#isStarting(followed)) {
      log.warn("speaker does not answer", { node: followed.pod.nodeName, error: problem });
      silent.isLogged = true;
    } else if (known?.problem === problem) return;
    this.#withdraw(followed);
  }

  /** The speaker's last report may no longer be true. */
  #withdraw(followed: Followed): void {
    const { state } = followed;
    // A newer Pod on the same node may answer already.
    const isCurrent = state !== undefined && this.announcers.stateOf(state.node) === state;
    if (isCurrent) this.#living = undefined;
    const touched = isCurrent
      ? { ...this.announcers.set(state.node, undefined), hasOtherNodes: true }
      : nothing();
    this.#parts.changed(["speakers", "layer2", "bgp", "configuration"], touched);
  }
}

/** Nodes whose speakers answer, and nodes that the first of these reports alive: every speaker has the same list. */
function living(states: Iterable<SpeakerState>): Set<string> {
  const [first, ...others] = states;
  const alive = first?.members.filter(({ state }) => state === "alive").map(({ node }) => node) ?? [];
  return new Set([...alive, ...(first ? [first, ...others] : []).map(({ node }) => node)]);
}

function askAtOnce(followed: Followed): void {
  const { doubt } = followed;
  followed.doubt = new AbortController();
  doubt.abort();
}

function lostIn(state: SpeakerState | undefined): Set<string> {
  return new Set(state?.members.filter((member) => member.state !== "alive").map(({ node }) => node));
}

function membersText(state: SpeakerState | undefined): string {
  return state?.members.map(({ node, state: is }) => `${node} ${is}`).join() ?? "";
}

function toRow({ pod, state, lastSeen, silent }: Followed): SpeakerRow {
  const answers = state !== undefined && silent === undefined;
  const current = answers ? state : undefined;
  const problem = silent?.problem ?? (pod.podIP === undefined ? "its Pod has no address yet" : undefined);
  return {
    node: state?.node ?? pod.nodeName ?? pod.name,
    pod: pod.name,
    address: pod.podIP ?? "",
    answers,
    ...(lastSeen !== undefined && { lastSeen }),
    ...(problem !== undefined && { error: problem }),
    ...(state && { version: state.build, startedAt: state.startedAt }),
    announcedLayer2: current?.announcements.filter(({ yieldingTo }) => yieldingTo === undefined).length ?? 0,
    announcedBgp: current?.routes.length ?? 0,
    sessionsUp: current?.sessions.filter((session) => session.state === "Established").length ?? 0,
    sessionsTotal: current?.sessions.length ?? 0,
    members: current?.members.filter((member) => member.state === "alive").length ?? 0,
    ...membersBy(current),
    ...(current?.ring && { isRingBlocked: current.ring.isBlocked }),
    ...(current?.cachedSince !== undefined && { cachedSince: current.cachedSince }),
    recordOnly: state?.recordOnly ?? false,
  };
}

/** Absent if the speaker does not report the source of its members. */
function membersBy(state: SpeakerState | undefined): Pick<SpeakerRow, "membersBy"> {
  if (!state?.members.some(({ by }) => by !== undefined)) return {};
  const counts = { ring: 0, memberlist: 0, pod: 0 };
  for (const member of state.members)
    if (member.state === "alive" && member.by !== undefined) counts[member.by]++;
  return { membersBy: counts };
}

function nothing(): Touched {
  return { addresses: new Set(), services: new Set(), hasOtherNodes: false };
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
