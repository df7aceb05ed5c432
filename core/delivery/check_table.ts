/*
 * The delivery check finds a node that attracts a Service's traffic but does not deliver it to a Pod, for example because
 * its kube-proxy or its firewall is broken. Such a node still sends heartbeats and answers ARP, so no failure detector
 * notices it.
 *
 * The obvious check, in which a node connects to the Service itself, fails twice. A locally generated packet takes another
 * path through the kernel than a client's packet. And a timeout does not say whether the node or the application is at
 * fault, although moving the address helps only in the first case. The checked node therefore asks another speaker, the
 * checking node, to send a TCP SYN for the Service to the checked node's MAC address. If no SYN-ACK comes back, the checked
 * node also sends SYNs through a comparison node. It fails only if the Service answers there, and not here.
 *
 * For example, node1 announces 192.0.2.1 and has lost its proxy rules:
 *
 * 1. node2 sends one SYN through node1. No reply comes within 250 ms.
 * 2. node3 sends 4 SYNs through node1, while node1 sends 4 through node3. Only the latter are answered.
 * 3. The same happens with 16 SYNs each way. The count is now 0 to 20, so the address fails on node1, after less than a
 *    second.
 * 4. node1 meanwhile checks its sample of Services, to learn whether the whole node is broken (whole_node.ts). It publishes
 *    its failures (failures.ts), and the election moves the address.
 *
 * Had the Pods been down, the count would have been 0 to 0, and nothing would have moved.
 *
 * A check target (target.ts) is one address of a Service on one path. A check attempt is one test of a target, such as steps
 * 1 to 3, and each of its steps is part of a batch (batch.ts). This file holds the targets of one node, and schedules their
 * attempts in this order of priority:
 *
 * 1. The whole sample, when an address that used to answer looks as if this node dropped its packets.
 * 2. In each interval, a canary for each IP family, which is usually a cluster IP, and one of the leading targets in turn.
 * 3. The targets that a user has asked for, and then those that are due. Namespaces take turns.
 *
 * A target gets at most about one attempt in each interval. Targets that do not lead are checked less often in a larger
 * cluster, so that all nodes together check an address as often as three nodes would.
 */
import type { SteadyMs } from "#core/time/mod.ts";
import { CpuBudget } from "./cpu_budget.ts";
import { linkTrial } from "./link_trial.ts";
import { type Depth, nodeTrial } from "./node_trial.ts";
import { type CheckRequest, Round, type RoundPart, type Trial } from "./round.ts";
import { routerTrial } from "./router_trial.ts";
import {
  advance,
  type CheckRow,
  checkIntervalMs,
  isFailing,
  isIpv6,
  isPassing,
  newRow,
  rowStates,
  unknownsMax,
  type WantedRow,
} from "./row.ts";
import { replyWithinMs } from "./sender.ts";
import { inTurns, namespaceOf } from "./turns.ts";
import type { CheckPlan, Tally, TrialResult } from "./types.ts";

/** How many of the nodes that announce an address over BGP check it at the full rate. Their targets have the role "leading". */
export const leadingMax = 3;
/** The timeout of a batch: the time for the replies, and 150 ms for the request to the checking node and its result. */
const roundMs = replyWithinMs + 150;
/** The minimum time between two attempts on one target. It also limits how often a user can request a check. */
const soonestMs = 1_000;
/** A new Service cannot fail for this long, because the nodes' proxies get its rules at different times. */
const graceMs = 15_000;
/**
 * A Service is checked often for this long after a change. A proxy that has stopped updating fails once the old Pods are
 * gone.
 */
const changedMs = 5_000;
/** How many attempts may begin at the start of an interval and in each step within it, and how many may run at once. */
const most = { interval: 80, step: 16, running: 128 };
/** The limit of attempts by ARP or NDP in one interval, because every host on the link receives their requests. */
const broadcastsMax = 4;
/** Urgent targets do not wait for the next interval. Their attempts begin in steps that are at least this far apart. */
const stepMs = 250;
/**
 * A working router's target may be delayed this much longer than others, because a router seldom fails for one address
 * alone.
 */
const routerPatienceMs = 60_000;

interface Running {
  readonly trial: Trial;
  readonly beganAt: SteadyMs;
  parts: (RoundPart | undefined)[];
}

/** The check targets of this node, and the scheduler of their attempts. */
export class CheckTable {
  /**
   * Increases when a target is added or removed, or changes its state. The first answer of a node or link target outside the
   * sample does not count.
   */
  revision = 0;
  /** The Services for which an attempt has ended. The reader clears the set. */
  readonly tried = new Set<string>();
  /** This node's index among all speakers, and their number. They give the node its time slot. */
  place = { index: 0, count: 1 };
  readonly rows = new Set<CheckRow>();
  /** The targets that decisions depend on: those in the sample, standby targets, and those with a past or present fault. */
  readonly notable = new Set<CheckRow>();
  readonly #byService = new Map<string, readonly CheckRow[]>();
  readonly #running = new Map<CheckRow, Running>();
  readonly round = new Round();
  #roundEndsAt: SteadyMs = Infinity;
  #intervalAt: SteadyMs = -Infinity;
  #steppedAt: SteadyMs = -Infinity;
  /** When the next urgent target is due. */
  #promptAt: SteadyMs = Infinity;
  #intervals = 0;
  #broadcasts = 0;
  #isAlarmed = false;
  #cpu: CpuBudget | undefined;

  setCpuLimit(millicores: number | undefined): void {
    this.#cpu = millicores ? new CpuBudget(millicores) : undefined;
  }

  of(service: string): readonly CheckRow[] {
    return this.#byService.get(service) ?? [];
  }

  /**
   * Replaces the targets of a Service. Targets that are set before the first {@link tick} are checked at once, and get no
   * grace period.
   */
  set(service: string, wanted: readonly WantedRow[], now: SteadyMs): void {
    const before = this.of(service);
    const isFirst = this.#steppedAt === -Infinity;
    const rows = wanted.map((each) => {
      const isSame = ({ address, path, peer }: CheckRow): boolean =>
        address === each.address && path === each.path && peer === each.peer;
      const known = before.find(isSame);
      const isRoleNew = known?.role !== each.role;
      const row = known
        ? Object.assign(known, each)
        : newRow(service, each, isFirst ? -Infinity : now + graceMs, now);
      if (isRoleNew && !isFirst) row.dueAt = this.#after(row, 0, now);
      if (isRoleNew) this.#promptAt = Math.min(this.#promptAt, row.dueAt);
      if (known && isRoleNew && row.role === "leading") row.askedAt = now;
      this.rows.add(row);
      this.#classify(row);
      return row;
    });
    for (const row of before.filter((each) => !rows.includes(each))) {
      this.rows.delete(row);
      this.notable.delete(row);
      this.#running.delete(row);
    }
    if (rows.length > 0) this.#byService.set(service, rows);
    else this.#byService.delete(service);
    if (rows.length + before.length > 0) this.revision++;
  }

  /**
   * Brings a Service's next attempts forward, because it or its endpoints changed, a user asked, or its last result is in
   * doubt.
   */
  hurry(service: string, why: "changed" | "asked" | "doubted", now: SteadyMs): void {
    for (const row of this.of(service)) {
      if (why === "asked" && row.role === "standby") continue;
      if (why === "changed" && row.path !== "node") continue;
      if (why !== "doubted") row[`${why}At`] = now;
      // The proxy needs a moment for a change.
      const at =
        why === "asked" ? now : this.#after(row, why === "changed" && isPassing(row) ? soonestMs : 0, now);
      this.#bringForward(row, Math.max(at, row.triedAt + soonestMs));
    }
  }

  /** Takes the reply counts for the request with this `id`. */
  result(id: number, tallies: readonly Tally[], now: SteadyMs): void {
    if (this.round.result(id, tallies)) this.#roundEndsAt = now;
  }

  nextDeadline(): SteadyMs {
    if (this.#running.size > 0) return this.#roundEndsAt;
    return this.rows.size > 0 ? Math.min(this.#intervalAt, this.#stepAt()) : Infinity;
  }

  /** Ends the current batch, and returns the requests of the next one. Call it at {@link nextDeadline}. */
  tick(now: SteadyMs, planOf: (row: CheckRow) => CheckPlan): CheckRequest[] {
    const begin = (row: CheckRow | undefined, depth?: Depth): void => {
      if (!row || this.#running.has(row)) return;
      const running = { trial: this.#trial(row, planOf(row), depth, now), beganAt: now, parts: [] };
      row.dueAt = Infinity;
      this.#running.set(row, running);
      this.#continue(row, running, now);
    };
    for (const [row, running] of this.#running) this.#continue(row, running, now);
    const sample = this.#isAlarmed ? [...this.notable].filter((row) => row.tenant && isPassing(row)) : [];
    for (const row of sample)
      if (row.role === "cluster-ip" || this.#affordable(now) > 0)
        begin(row, row.state === "answers" ? "alarm" : "burst");
    this.#isAlarmed = false;
    const isInterval = now >= this.#intervalAt;
    if (isInterval) for (const row of this.#routine(now)) begin(row);
    if (isInterval || now >= this.#stepAt()) for (const row of this.#due(isInterval, now)) begin(row);
    this.#roundEndsAt = now + roundMs;
    // The sample comes first, because a busy sender leaves out the last packets.
    const all = [...this.#running].sort(([a], [b]) => Number(!a.tenant) - Number(!b.tenant));
    const parts = all.flatMap(([, { parts }]) => parts.filter((part) => part !== undefined));
    // The messages for one part cost about as much as one more packet.
    for (const { syns, acks } of parts) this.#cpu?.spend(1 + syns + acks, now);
    return this.round.begin(parts);
  }

  /** Returns how many more attempts the CPU limit allows. */
  #affordable(now: SteadyMs): number {
    return (this.#cpu?.trials(now) ?? Infinity) - this.#running.size;
  }

  #stepAt(): SteadyMs {
    return Math.max(this.#promptAt, this.#steppedAt + stepMs, this.#cpu?.refilledAt ?? -Infinity);
  }

  /**
   * Starts an interval, and yields the targets that are checked in every interval. A canary must reach a Pod on another
   * node, or it misses a fault of the routes. If no cluster IP does, one of the sampled Services is checked too.
   */
  *#routine(now: SteadyMs): Generator<CheckRow | undefined> {
    this.#intervalAt = now + checkIntervalMs;
    this.#intervals++;
    this.#broadcasts = 0;
    const passing = [...this.rows].filter(
      (row) => row.path === "node" && row.state === "answers" && !row.last?.isOwn,
    );
    const sample = passing.filter(({ tenant }) => tenant);
    for (const family of Map.groupBy(sample, isIpv6).values()) {
      const clusterIps = family.filter(({ role }) => role === "cluster-ip");
      const best = clusterIps.find(({ pods }) => pods === "shared");
      yield best ?? clusterIps.find(({ pods }) => pods !== "all-here");
      if (best) continue;
      const services = family.filter(({ role }) => role !== "cluster-ip");
      const telling = services.filter(({ pods }) => pods === "shared" || pods === "all-on-asker");
      yield this.#next(telling, now) ?? this.#next(services, now);
    }
    yield this.#next(
      passing.filter(({ role }) => role === "leading"),
      now,
    );
  }

  /** Picks a namespace in turn, and returns its target that has waited longest. */
  #next(rows: readonly CheckRow[], now: SteadyMs): CheckRow | undefined {
    const free = rows.filter(
      (row) => !this.#running.has(row) && this.#after(row, soonestMs, row.triedAt) <= now,
    );
    const namespaces = [...Map.groupBy(free, ({ service }) => namespaceOf(service)).values()];
    return namespaces[this.#intervals % namespaces.length]?.reduce((a, b) => (b.triedAt < a.triedAt ? b : a));
  }

  #due(isInterval: boolean, now: SteadyMs): CheckRow[] {
    const waiting = [...this.rows].filter((row) =>
      row.path === "link"
        ? this.#broadcasts < broadcastsMax && row.dueAt <= now
        : (isInterval && row.dueAt <= now) || isPrompt(row),
    );
    const due = waiting
      .filter((row) => row.dueAt <= now && !this.#running.has(row))
      .map((row) => ({ row, rank: Number(!isAsked(row)), lateAt: lateAt(row) }))
      .sort((a, b) => a.rank - b.rank || a.lateAt - b.lateAt)
      .map(({ row }) => row);
    const room = Math.max(
      0,
      Math.min(
        isInterval ? most.interval : most.step,
        most.running - this.#running.size,
        Math.max(Number(isInterval), this.#affordable(now)),
      ),
    );
    const mayBegin = ({ path }: CheckRow): boolean => path !== "link" || this.#broadcasts++ < broadcastsMax;
    const chosen = new Set(
      inTurns(due, ({ service }) => namespaceOf(service))
        .values()
        .filter(mayBegin)
        .take(room),
    );
    this.#steppedAt = now;
    this.#promptAt = Infinity;
    for (const row of waiting)
      if (isPrompt(row) && !chosen.has(row)) this.#promptAt = Math.min(this.#promptAt, row.dueAt);
    return [...chosen];
  }

  *#trial(row: CheckRow, plan: CheckPlan, wanted: Depth | undefined, now: SteadyMs): Trial {
    if (plan === "no-sender" && isFailing(row)) return { result: "unknown" };
    if (typeof plan === "string") return { result: "unproven", why: plan };
    const { last } = this.#beside(row).find((each) => each.path === "node" && isPassing(each)) ?? {};
    const port = last?.usesNodePort ? undefined : last?.port;
    if ("toNode" in plan)
      return port ? yield* routerTrial(plan, port) : { result: "unproven", why: "no-endpoint" };
    if ("neighbours" in plan)
      return yield* linkTrial(plan, {
        turn: row.misses,
        isAnnounced: row.role === "leading",
        isInDoubt: rowStates[row.state].depth !== "routine",
        isLinkProven: port !== undefined || row.passedAt > -Infinity,
      });
    if (row.last?.why && row.last.why !== "no-sender") row.graceEndsAt = now + graceMs;
    if (row.pods && row.pods !== plan.pods) row.changedAt = now;
    row.pods = plan.pods;
    const isYoung = now < row.graceEndsAt;
    const depth = wanted ?? (isYoung ? "known-silent" : rowStates[row.state].depth);
    // The last checking node is kept until an attempt misses, because its name is reported, and a change costs a write.
    const sticky = plan.askers.findIndex(({ node }) => node === row.last?.by);
    return yield* nodeTrial(isYoung ? { ...plan, references: [] } : plan, {
      depth,
      last: row.last,
      turn: sticky < 0 || depth === "burst" ? row.misses : sticky,
      suspect: () => {
        this.#isAlarmed ||= !wanted && isPassing(row);
      },
    });
  }

  #continue(row: CheckRow, running: Running, now: SteadyMs): void {
    const next = running.trial.next(running.parts.map((part) => this.round.tallies.get(part)));
    if (!next.done) {
      running.parts = next.value;
      return;
    }
    this.#running.delete(row);
    row.triedAt = running.beganAt;
    this.#conclude(row, next.value, now);
  }

  #conclude(row: CheckRow, found: TrialResult, now: SteadyMs): void {
    const { state: before } = row;
    const wasPassing = isPassing(row);
    advance(row, found, now);
    this.#classify(row);
    if (isPassing(row)) row.graceEndsAt = -Infinity;
    this.tried.add(row.service);
    row.dueAt = Math.max(
      Math.min(row.dueAt, this.#after(row, gapOf(row, now), row.triedAt)),
      row.triedAt + soonestMs,
    );
    if (isPrompt(row)) this.#promptAt = Math.min(this.#promptAt, row.dueAt);
    if (row.state === before) return;
    const isFirstAnswer = before === "new" && row.state === "answers";
    if (!isFirstAnswer || row.tenant || row.path === "router") this.revision++;
    if (isPassing(row) === wasPassing) return;
    // A router's target needs the port that answers, so it is checked again.
    for (const other of row.path === "node" ? this.#beside(row) : [])
      if (other.path === "router") this.#bringForward(other, this.#after(other, 0, now));
    // A recovery, or a fault of a link or router, may apply to all addresses. One Service that stops answering says nothing
    // about others.
    const isCommon =
      before === "down" || isFailing({ state: before }) || (row.path !== "node" && row.state === "stopping");
    if (!isCommon) return;
    for (const other of this.rows)
      if (
        rowStates[other.state].depth === rowStates[before].depth &&
        other.state !== "unproven" &&
        other.path === row.path &&
        other.peer === row.peer
      )
        this.#bringForward(other, this.#after(other, 0, now));
  }

  #classify(row: CheckRow): void {
    const isUsual = (row.state === "answers" || row.state === "new") && row.role !== "standby";
    if (row.tenant || row.hold || !isUsual) this.notable.add(row);
    else this.notable.delete(row);
  }

  #bringForward(row: CheckRow, at: SteadyMs): void {
    row.dueAt = Math.min(row.dueAt, at);
    if (isPrompt(row)) this.#promptAt = Math.min(this.#promptAt, row.dueAt);
  }

  #beside(row: CheckRow): CheckRow[] {
    return this.of(row.service).filter((other) => other !== row && other.address === row.address);
  }

  /**
   * Returns when the target's next attempt is due, about `gapMs` after `from`. Nodes that do not lead use their own time
   * slots.
   */
  #after({ role }: CheckRow, gapMs: number, from: SteadyMs): SteadyMs {
    const { index, count } = this.place;
    if (role === "leading" || role === "cluster-ip" || count <= leadingMax) return from + gapMs;
    const periodMs = (Math.max(gapMs, checkIntervalMs) * count) / leadingMax;
    return (Math.floor(from / periodMs - index / count) + 1 + index / count) * periodMs;
  }
}

/** Returns whether an attempt has been requested for the target, and has not ended yet. */
export function isAsked({ askedAt, triedAt }: CheckRow): boolean {
  return askedAt > triedAt;
}

/** An urgent target does not wait for the next interval. */
function isPrompt(row: CheckRow): boolean {
  const hasNews = row.last?.why !== undefined && row.dueAt < row.triedAt + rowStates.unproven.gapMs[1];
  return row.path !== "link" && (rowStates[row.state].patienceMs === 0 || isAsked(row) || hasNews);
}

/** Returns when the target becomes overdue. The scheduler takes the earliest first. */
function lateAt({ dueAt, state, path }: CheckRow): SteadyMs {
  return (
    dueAt + rowStates[state].patienceMs + (path === "router" && state === "answers" ? routerPatienceMs : 0)
  );
}

/** Returns the time from the target's last attempt to its next one. */
function gapOf(row: CheckRow, now: SteadyMs): number {
  const { state, role, unknowns, since, graceEndsAt } = row;
  const [least, most] = rowStates[state].gapMs;
  if (row.last?.why && unknowns === 0) return most;
  const isWatched =
    state === "answers"
      ? row.hold?.failure || now - row.changedAt < changedMs
      : role === "cluster-ip" && state !== "unproven";
  if (isWatched || (unknowns > 0 && unknowns < unknownsMax)) return soonestMs;
  if (role !== "leading" && row.path === "node" && (state === "stopping" || state === "down")) return most;
  const gapMs = Math.min(most, Math.max(least, (now - since) / 2));
  return row.path === "node" && now < graceEndsAt ? Math.min(gapMs, graceEndsAt - row.triedAt) : gapMs;
}
