import { triesMax } from "./messages.ts";
import { replyWithinMs } from "./sender.ts";
import { type Depth, type Outcome, Trial } from "./trial.ts";
import type { DeliveryFailure, DeliveryState, ServiceCheck, Tally, Tries } from "./types.ts";

const intervalMs = 1_000;
/** For the two messages of a round, on top of the time for the replies. */
const roundMs = replyWithinMs + 150;
/** Proxies get the rules of a new Service at different times, and the slowest node must not fail for that. */
const newServiceMs = 15_000;
/** A proxy that has stopped is found by the Services that change. */
const changedMs = 5_000;
/** A Service that does not answer is reported after this time, so that a Pod's restart is not. */
const unansweredMs = 10_000;
/** A node must pass for this long before it gets addresses again; twice as long after each relapse. */
const holdMs = { first: 5_000, max: 320_000 };
/** A failure after this time is no relapse. */
const relapseMs = 600_000;

export interface CheckRequest {
  readonly id: number;
  /** The node that should send the tries; undefined: this one. */
  readonly by: string | undefined;
  readonly tries: readonly Tries[];
}

interface Entry {
  check: ServiceCheck;
  status: "new" | "passed" | "unanswered" | "failed";
  since: number;
  triedAt: number;
  changedAt: number;
  trial: Trial | undefined;
}

/**
 * Decides whether this node delivers, from a sample of Services. Each second it tries one Service of each family that
 * passed before, which finds a fault of the whole node at once, and one more in turn. Times are monotonic ms.
 */
export class DeliveryCheck {
  #entries = new Map<string, Entry>();
  /** The requests of the current round, with the trials that wait for them. */
  readonly #awaited = new Map<number, { trials: readonly Trial[]; field: "own" | "ofReference" }>();
  #roundEndsAt = Infinity;
  #routineAt = Infinity;
  #turn = 0;
  #nextId = 0;
  #phase: "waiting" | "first-check" | "running" = "waiting";
  #failure: DeliveryFailure | undefined;
  #holdMs = holdMs.first;
  /** When an entry last had the status "failed". */
  #failingAt = -Infinity;

  /** Replaces the sample. The first one is checked at once, and its Services do not count as new. */
  set(checks: readonly ServiceCheck[], now: number): void {
    const before = this.#entries;
    this.#entries = new Map();
    const since = this.#phase === "waiting" ? -Infinity : now;
    for (const check of checks) {
      const key = `${check.service} ${check.address}`;
      const entry = before.get(key) ?? newEntry(check, since);
      if (entry.check.revision !== check.revision) entry.changedAt = now;
      entry.check = check;
      this.#entries.set(key, entry);
    }
    if (this.#phase === "waiting") this.#phase = "first-check";
    if (this.#routineAt === Infinity) this.#routineAt = now;
  }

  /** Undefined until the first sample was checked. */
  state(now: number): DeliveryState | undefined {
    if (this.#phase !== "running") return undefined;
    const unanswered = [...this.#entries.values()]
      .filter(({ status, since }) => status === "unanswered" && now - since >= unansweredMs)
      .map(({ check: { service, address, port } }) => ({ service, address, port }));
    return { failure: this.#failure, unanswered };
  }

  /** True between rounds, when {@link nextDeadline} need not be met exactly. */
  get isIdle(): boolean {
    return this.#roundEndsAt === Infinity;
  }

  nextDeadline(): number {
    return this.isIdle ? this.#routineAt : this.#roundEndsAt;
  }

  result(id: number, tallies: readonly Tally[], now: number): void {
    const awaited = this.#awaited.get(id);
    if (!awaited) return;
    for (const [index, trial] of awaited.trials.entries()) trial[awaited.field] = tallies[index];
    this.#awaited.delete(id);
    if (this.#awaited.size === 0) this.#roundEndsAt = now;
  }

  /** Ends the current round and begins the next. Call it at {@link nextDeadline}. */
  tick(now: number): CheckRequest[] {
    for (const entry of this.#entries.values()) {
      const outcome = entry.trial?.end();
      if (outcome) this.#conclude(entry, outcome, now);
    }
    this.#recover(now);
    const isFirstCheck = this.#phase === "first-check" && this.#turn > 0;
    if (now >= this.#routineAt && !isFirstCheck) this.#beginTrials(now);
    const requests = this.#beginRound();
    this.#roundEndsAt = requests.length > 0 ? now + roundMs : Infinity;
    if (requests.length === 0) this.#phase = "running";
    return requests;
  }

  #beginTrials(now: number): void {
    const all = [...this.#entries.values()];
    this.#routineAt = all.length > 0 || this.#failure ? now + intervalMs : Infinity;
    this.#turn++;
    const idle = all.filter(({ trial }) => !trial).sort((a, b) => a.triedAt - b.triedAt);
    const chosen = new Set([
      idle.find(({ status }) => status === "failed"),
      ...[false, true].map((isIpv6) => bestForFamily(all, isIpv6, this.#phase === "first-check")),
      idle.find(({ changedAt }) => now - changedAt < changedMs),
    ]);
    chosen.add(idle.find((entry) => !chosen.has(entry)));
    let free = triesMax - (all.length - idle.length);
    for (const entry of chosen) {
      if (!entry || entry.trial || free-- <= 0) continue;
      entry.trial = new Trial(entry.check, depthOf(entry, now), this.#turn);
      entry.triedAt = now;
    }
  }

  /** One request for each node that sends something. */
  #beginRound(): CheckRequest[] {
    const parts: { by: string | undefined; trial: Trial; tries: Tries }[] = [];
    for (const { trial } of this.#entries.values()) {
      if (!trial) continue;
      const { by, own, reference } = trial.begin();
      parts.push({ by, trial, tries: own });
      if (reference) parts.push({ by: undefined, trial, tries: reference });
    }
    this.#awaited.clear();
    return Array.from(
      Map.groupBy(parts, ({ by }) => by),
      ([by, group]) => {
        const id = this.#nextId++ % 2 ** 30;
        const field = by === undefined ? "ofReference" : "own";
        this.#awaited.set(id, { trials: group.map(({ trial }) => trial), field });
        return { id, by, tries: group.map(({ tries }) => tries) };
      },
    );
  }

  #conclude(entry: Entry, result: Outcome, now: number): void {
    entry.trial = undefined;
    if (result.outcome === "unknown" || result.outcome === entry.status) return;
    entry.status = result.outcome;
    entry.since = now;
    if (result.outcome !== "failed" || this.#failure) return;
    const isRelapse = now - this.#failingAt < relapseMs;
    this.#holdMs = isRelapse ? Math.min(2 * this.#holdMs, holdMs.max) : holdMs.first;
    this.#failure = result.failure;
  }

  #recover(now: number): void {
    if (!this.#failure) return;
    if (this.#entries.values().some(({ status }) => status === "failed")) this.#failingAt = now;
    else if (now - this.#failingAt >= this.#holdMs) this.#failure = undefined;
  }
}

function newEntry(check: ServiceCheck, since: number): Entry {
  return { check, status: "new", since, triedAt: -Infinity, changedAt: -Infinity, trial: undefined };
}

/** The entry of the family that shows a fault of the whole node best: it passed, and other nodes reach the same Pods. */
function bestForFamily(all: readonly Entry[], isIpv6: boolean, isFirstCheck: boolean): Entry | undefined {
  const able = all.filter(
    ({ check, status }) =>
      check.address.includes(":") === isIpv6 &&
      check.references.length > 0 &&
      (status === "passed" || isFirstCheck),
  );
  return able.find(({ check }) => !check.hasOwnPods) ?? able[0];
}

function depthOf({ status, since }: Entry, now: number): Depth {
  if (status === "failed" || (status === "new" && now - since < newServiceMs)) return "one-try";
  return status === "unanswered" ? "if-reference-passes" : "full";
}
