import type { AddressProof } from "#core/cluster/mod.ts";
import {
  Attempt,
  type AttemptResult,
  firstProofId,
  inTurns,
  type NotForwarded,
  Round,
  type RouterPath,
  type RouterResult,
  type ServiceCheck,
  type Tally,
} from "#core/delivery/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";
import type { Yields } from "../part.ts";
import { namespaceOf } from "./sample.ts";

/*
 * The sample finds out whether the node works. This finds out whether each address that the node announces answers, by
 * the same trials: when it is new or has changed, when a user asks, and then at intervals. The results move nothing.
 */

const batchMax = 16;
/** Between two batches. So there are at most 64 attempts a second, and 8 at rest. */
const batchGapMs = { urgent: 250, atRest: 2_000 };
/** Until an address is tried again. `soonest` also bounds what a tenant can ask for. */
const againMs = { soonest: 1_000, dropped: 5_000, answered: 30_000, latest: 60_000 };
/** Addresses that are due within this time join a batch at rest, so that the thread wakes less often. */
const earlyMs = 5_000;
/** For a result that is lost. The main thread may be busy. */
const roundMs = 1_000;
/** A bad result counts when it has come so often in a row. */
const missesMax = 3;
/** A router needs a moment to install a new route. */
const installMs = 8_000;

type Result = AddressProof["result"];

/** How an address is tried, or why it is not. */
export type Plan =
  | Exclude<Result, "answers" | "silent" | "node-port">
  | { readonly check: ServiceCheck; readonly routers: readonly RouterPath[]; readonly isOnLink: boolean };

export interface ProvedServices {
  /** The Service's addresses that this node announces. */
  announcedOf(service: string): readonly string[];
  planOf(service: string, address: string): Plan;
  /** The value of its annotation `metallb.io/probe`. */
  requestOf(service: string): string | undefined;
  poolOf(service: string): string | undefined;
}

interface Entry {
  readonly service: string;
  readonly address: string;
  dueAt: SteadyMs;
  triedAt: SteadyMs;
  /** When `proof` last changed. */
  changedAt: SteadyMs;
  isUrgent: boolean;
  proof?: AddressProof;
  /** By BGPPeer, and "" for the node: bad results in a row that differ from `proof`, with the time of the first. */
  doubts?: Map<string, { count: number; since: SteadyMs; isAlways: boolean }>;
}

interface Running {
  readonly entry: Entry;
  readonly attempt: Attempt;
  readonly isOnLink: boolean;
  readonly request: string | undefined;
}

export class Proofs {
  /** Services that answered, and have stopped. Whoever reads the list empties it. */
  readonly stopped: string[] = [];
  readonly #entries = new Map<string, readonly Entry[]>();
  readonly #changed = new Set<string>();
  readonly #round = new Round(firstProofId);
  #running: Running[] = [];
  #roundEndsAt: SteadyMs = Infinity;
  #batchAt: SteadyMs = -Infinity;
  /** The last batch with addresses that are not urgent. */
  #restBatchAt: SteadyMs = -Infinity;
  #nextBatchAt: SteadyMs = Infinity;
  #isNews = false;

  /** The Service, its endpoints or its announcement changed. */
  changed(service: string, source: ProvedServices): void {
    if (this.#entries.has(service) || source.announcedOf(service).length > 0) this.#changed.add(service);
  }

  /** The node or its routers changed. */
  allChanged(): void {
    for (const service of this.#entries.keys()) this.#changed.add(service);
  }

  list(): AddressProof[] {
    return this.#all()
      .map(({ proof }) => proof)
      .filter((proof) => proof !== undefined);
  }

  /** One address for each router that forwards none of a pool and family. */
  notForwarded(source: ProvedServices): NotForwarded[] {
    const routed = this.list().filter(({ routers }) => routers);
    const all = routed.flatMap(({ service, address, routers = [] }) =>
      routers.flatMap(({ peer, result }) => (result === "unknown" ? [] : { peer, service, address, result })),
    );
    if (all.every(({ result }) => result === "forwards")) return [];
    const keyOf = ({ peer, service, address }: NotForwarded): string =>
      `${peer} ${source.poolOf(service)} ${address.includes(":")}`;
    return [...Map.groupBy(all, keyOf).values()]
      .filter((same) => same.every(({ result }) => result === "drops"))
      .flatMap((same) => same.slice(0, 1).map(({ peer, service, address }) => ({ peer, service, address })));
  }

  result(id: number, tallies: readonly Tally[], now: SteadyMs): void {
    if (this.#round.result(id, tallies)) this.#roundEndsAt = now;
  }

  nextDeadline(): SteadyMs {
    const batchAt = this.#changed.size > 0 ? this.#batchAt + batchGapMs.urgent : this.#nextBatchAt;
    return this.#running.length > 0 ? this.#roundEndsAt : batchAt;
  }

  /** Call it at {@link nextDeadline}. */
  *tick(now: Moment, source: ProvedServices): Yields {
    this.#running = this.#running.filter((running) => {
      const result = running.attempt.end();
      if (result) this.#conclude(running, result, now);
      return !result;
    });
    // An address with many silent ports takes many rounds, and must not keep the others waiting.
    if (now.steadyMs >= this.#batchAt + batchGapMs.urgent) this.#beginBatch(now, source);
    const requests = this.#round.begin(this.#running.flatMap(({ attempt }) => attempt.begin()));
    if (requests.length > 0) yield { do: "send-tries", requests };
    this.#roundEndsAt = now.steadyMs + roundMs;
    if (this.#running.length === 0) this.#schedule();
    if (this.#isNews) yield { do: "publish" };
    this.#isNews = false;
  }

  #all(): Entry[] {
    return [...this.#entries.values()].flat();
  }

  #schedule(): void {
    this.#nextBatchAt = Infinity;
    for (const { dueAt, isUrgent } of this.#all()) {
      const allowedAt = isUrgent ? dueAt : Math.max(dueAt, this.#restBatchAt + batchGapMs.atRest);
      this.#nextBatchAt = Math.min(this.#nextBatchAt, Math.max(allowedAt, this.#batchAt + batchGapMs.urgent));
    }
  }

  #update(service: string, source: ProvedServices): void {
    const before = this.#entries.get(service) ?? [];
    const entries = source.announcedOf(service).map((address): Entry => {
      const fresh = { service, address, dueAt: 0, triedAt: -Infinity, changedAt: 0, isUrgent: true };
      const entry = before.find((each) => each.address === address) ?? fresh;
      return Object.assign(entry, { isUrgent: true, dueAt: entry.triedAt + againMs.soonest });
    });
    this.#isNews ||= before.some((entry) => !entries.includes(entry));
    if (entries.length > 0) this.#entries.set(service, entries);
    else this.#entries.delete(service);
  }

  #beginBatch(now: Moment, source: ProvedServices): void {
    const { steadyMs } = now;
    for (const service of this.#changed) this.#update(service, source);
    this.#changed.clear();
    const isRested = steadyMs >= this.#restBatchAt + batchGapMs.atRest;
    if (isRested) this.#restBatchAt = steadyMs;
    const busy = new Set(this.#running.map(({ entry }) => entry));
    const isDue = ({ dueAt, isUrgent, triedAt }: Entry): boolean =>
      isUrgent ? dueAt <= steadyMs : isRested && dueAt - Math.min(earlyMs, (dueAt - triedAt) / 4) <= steadyMs;
    const due = this.#all()
      .filter((entry) => isDue(entry) && !busy.has(entry))
      .sort(
        (a, b) =>
          Number(b.isUrgent) - Number(a.isUrgent) || (a.dueAt < b.dueAt ? -1 : Number(a.dueAt > b.dueAt)),
      );
    // Also without a batch, so that a flood of changes is looked at only so often.
    this.#batchAt = steadyMs;
    const room = Math.min(batchMax, 4 * batchMax - busy.size);
    for (const entry of inTurns(due, ({ service }) => namespaceOf(service)).slice(0, room))
      this.#begin(entry, now, source);
  }

  #begin(entry: Entry, now: Moment, source: ProvedServices): void {
    const { service, address, doubts, proof } = entry;
    const plan = source.planOf(service, address);
    const request = source.requestOf(service);
    Object.assign(entry, { triedAt: now.steadyMs, isUrgent: false, dueAt: Infinity });
    if (typeof plan === "string") {
      entry.doubts = undefined;
      this.#record(entry, { result: plan }, request, now);
      return;
    }
    const isTroubled = proof?.routers?.some(({ result }) => result !== "forwards");
    // The node that sent last does so until it misses: another name would cost a write.
    const last = plan.check.askers.findIndex(({ node }) => node === proof?.by);
    const turn = Math.max(0, last) + (doubts?.get("")?.count ?? 0);
    const attempt = new Attempt(plan.check, plan.routers, turn, isTroubled || doubts !== undefined);
    this.#running.push({ entry, attempt, isOnLink: plan.isOnLink, request });
  }

  #conclude({ entry, isOnLink, request }: Running, found: AttemptResult, now: Moment): void {
    const { proof, doubts: earlier } = entry;
    const doubts: NonNullable<Entry["doubts"]> = new Map();
    /** What is shown for one path after this result. */
    const settled = <Value extends Result | RouterResult>(
      path: string,
      shown: Value | undefined,
      value: Value,
    ) => {
      if (value === shown || value === "answers" || value === "forwards") return value;
      const { count = 0, since = now.steadyMs, isAlways = true } = earlier?.get(path) ?? {};
      // The first SYN through a router has none beside it to compare with.
      const doubt = { count: count + 1, since, isAlways: isAlways && (count === 0 || value === "drops") };
      const isEarly = value === "drops" && now.steadyMs - since < installMs;
      if (doubt.count >= missesMax && !isEarly)
        return value !== "drops" || doubt.isAlways ? value : "unknown";
      doubts.set(path, doubt);
      return shown;
    };
    const result = settled("", proof?.result, found.result) as Result | undefined;
    const routers = [...found.routers].map(([peer, value]) => {
      const shown = proof?.routers?.find((router) => router.peer === peer)?.result;
      return { peer, result: (settled(peer, shown, value) ?? "unknown") as RouterResult };
    });
    entry.doubts = doubts.size > 0 ? doubts : undefined;
    const isUnknown = doubts.has("") || routers.every(({ result }) => result !== "forwards");
    if (result === undefined || (doubts.size > 0 && isUnknown && (proof || !isOnLink))) {
      this.#again(entry, now.steadyMs);
      return;
    }
    if (proof?.result === "answers" && result === "silent") this.stopped.push(entry.service);
    const path = {
      result,
      port: found.port,
      by: found.by,
      isOnLink,
      routers: routers.length > 0 ? routers : undefined,
    };
    this.#record(entry, path, doubts.size > 0 ? proof?.probe?.request : request, now);
  }

  #record(
    entry: Entry,
    path: Omit<AddressProof, "service" | "address" | "since">,
    request: string | undefined,
    { wallMs, steadyMs }: Moment,
  ): void {
    const { service, address, proof: before } = entry;
    const isSame = before?.result === path.result && isEqual(before.routers, path.routers);
    const isAnswered = request === undefined || request === before?.probe?.request;
    const probe = isAnswered ? request && before?.probe : { request, at: wallMs };
    const proof = {
      service,
      address,
      ...path,
      since: isSame ? before.since : wallMs,
      probe: probe || undefined,
    };
    if (!isSame) entry.changedAt = steadyMs;
    // A new time alone reaches readers with the next change.
    this.#isNews ||= !isEqual({ ...before, at: 0 }, { ...proof, at: 0 });
    entry.proof = { ...proof, at: wallMs };
    this.#again(entry, steadyMs);
  }

  /** A change during the attempt has set an earlier time. */
  #again(entry: Entry, now: SteadyMs): void {
    entry.isUrgent ||= entry.doubts !== undefined;
    entry.dueAt = Math.min(entry.dueAt, now + gapOf(entry, now));
  }
}

function gapOf({ proof, doubts, changedAt }: Entry, now: SteadyMs): number {
  if (doubts || !proof) return againMs.soonest;
  if (proof.routers?.some(({ result }) => result === "drops")) return againMs.dropped;
  if (proof.result === "answers" && !proof.routers?.some(({ result }) => result === "unknown"))
    return againMs.answered;
  return Math.min(againMs.latest, Math.max(againMs.soonest, (now - changedAt) / 4));
}
