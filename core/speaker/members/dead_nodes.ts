/*
 * The ring and memberlist know of speakers. A speaker that was killed, hangs or is updated leaves its node and its Pods
 * working, and so does a closed port. So when a speaker falls silent, its node's kernel is asked by TCP, on several ports
 * and through a Pod. A refusal is an answer too. The node is dead only if nothing answers.
 */
import type { SteadyMs } from "#core/time/mod.ts";
import type { SpeakerAction } from "../events.ts";
import type { Members } from "./members.ts";

/** Between two questions to a node that answers, to one that has just ceased to, and to a dead one. */
const askEveryMs = { answering: 250, silent: 50, dead: 1_000 } as const;
/** The silence of a dead node. It is short if the speaker's heartbeats have been missing all along. */
const silenceMs = { afterHeartbeats: 150, alone: 500 } as const;
/** A thread without CPU asks nothing, so the time alone is no evidence. */
const questionsMin = 3;
const kubeletPort = 10_250;

export interface TcpTarget {
  readonly address: string;
  readonly port: number;
  readonly isPod?: boolean;
}

interface AskedNode {
  address: string;
  /** Undefined while its speaker is only a suspect. */
  absence: "failed" | "other" | undefined;
  askAt: SteadyMs;
  /** Since the last answer. */
  questions: number;
  silentSince: SteadyMs;
  hasAnswered: boolean;
  isDead: boolean;
}

export class DeadNodes {
  readonly #asked = new Map<string, AskedNode>();
  #suspects: readonly string[] = [];
  #isOutdated = false;
  #isStarted = false;

  /** `podOn` gives a port of a Pod that Kubernetes lists on that node. `changed` is called when {@link names} or {@link isKnown} may have. */
  constructor(
    private readonly members: Pick<Members, "list">,
    private readonly memberlistPort: number,
    private readonly podOn: (node: string) => TcpTarget | undefined,
    private readonly changed: (now: SteadyMs) => void,
    private readonly actions: SpeakerAction[],
  ) {}

  get names(): ReadonlySet<string> {
    return new Set(this.#asked.keys().filter((node) => this.isDead(node)));
  }

  /** Every node without a speaker has answered, or is dead. */
  get isKnown(): boolean {
    const isKnown = ({ absence, hasAnswered, isDead }: AskedNode) => !absence || isDead || hasAnswered;
    return this.#isStarted && !this.#isOutdated && this.#asked.values().every(isKnown);
  }

  isDead(node: string): boolean {
    return this.#asked.get(node)?.isDead ?? false;
  }

  /** Every live speaker has had time to send a heartbeat. */
  start(): void {
    this.#isStarted = this.#isOutdated = true;
  }

  membersChanged(): void {
    this.#isOutdated = this.#isStarted;
  }

  /** Asking them before the ring's verdict keeps a failover short. */
  setSuspects(nodes: readonly string[]): void {
    this.#suspects = nodes;
    this.membersChanged();
  }

  answered(node: string, { isPod }: TcpTarget, now: SteadyMs): void {
    const asked = this.#asked.get(node);
    if (!asked) return;
    const { isDead: wasDead, hasAnswered } = asked;
    asked.hasAnswered = true;
    // A node that boots answers before its kubelet has said that the old Pods are gone.
    asked.isDead &&= !isPod && this.podOn(node) !== undefined;
    asked.questions = 0;
    asked.askAt = now + askEveryMs.answering;
    if (asked.isDead !== wasDead)
      this.actions.push({
        do: "log",
        level: "info",
        message: "node answers again",
        fields: { member: node },
      });
    if (asked.isDead !== wasDead || (!hasAnswered && asked.absence)) this.changed(now);
  }

  nextDeadline(): SteadyMs {
    let at = this.#isOutdated ? -Infinity : Infinity;
    for (const { askAt } of this.#asked.values()) at = Math.min(at, askAt);
    return at;
  }

  tick(now: SteadyMs): void {
    const before = this.#isOutdated ? undefined : this.names.size;
    if (this.#isOutdated) this.#follow(now);
    for (const [node, asked] of this.#asked) {
      this.#judge(node, asked, now);
      if (asked.askAt <= now) this.#ask(node, asked, now);
    }
    if (this.names.size !== before) this.changed(now);
  }

  #follow(now: SteadyMs): void {
    this.#isOutdated = false;
    const before = new Map(this.#asked);
    this.#asked.clear();
    for (const { node, address, state, by } of this.members.list()) {
      const absence = state === "alive" ? undefined : state === "dead" && by === "ring" ? "failed" : "other";
      if (!absence && !this.#suspects.includes(node)) continue;
      const fresh = { askAt: now, questions: 0, silentSince: now, hasAnswered: false, isDead: false };
      const known = before.get(node);
      this.#asked.set(node, { ...(known && (absence || !known.absence) ? known : fresh), address, absence });
    }
  }

  #judge(node: string, asked: AskedNode, now: SteadyMs): void {
    const { absence, questions, silentSince, hasAnswered, isDead } = asked;
    const neededMs = absence === "failed" && !hasAnswered ? silenceMs.afterHeartbeats : silenceMs.alone;
    if (!absence || questions < questionsMin || now < silentSince + neededMs) return;
    if (!isDead)
      this.actions.push({
        do: "log",
        level: "warn",
        message: "node answers nothing",
        fields: { member: node },
      });
    asked.isDead = true;
  }

  /** A kubelet logs each such connection, and a Pod may, so they are asked only if memberlist's port is silent. */
  #ask(node: string, asked: AskedNode, now: SteadyMs): void {
    const { address, questions, isDead } = asked;
    const others =
      questions > 0 || isDead ? [{ address, port: kubeletPort }, this.podOn(node) ?? []].flat() : [];
    this.actions.push({ do: "ask-node", node, targets: [{ address, port: this.memberlistPort }, ...others] });
    if (asked.questions++ === 0) asked.silentSince = now;
    asked.askAt = now + (isDead ? askEveryMs.dead : askEveryMs.silent);
  }
}
