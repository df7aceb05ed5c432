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
import { Batch, type BatchPart, type CheckAttempt, type CheckRequest } from "./batch.ts";
import { BroadcastQuota } from "./broadcast_quota.ts";
import { CpuBudget } from "./cpu_budget.ts";
import { linkAttempt } from "./link_attempt.ts";
import { type Depth, nodeAttempt } from "./node_attempt.ts";
import { namespaceOf, roundRobin } from "./round_robin.ts";
import { routerAttempt } from "./router_attempt.ts";
import { replyWithinMs } from "./sender.ts";
import {
  advance,
  type CheckTarget,
  checkIntervalMs,
  isFailing,
  isIpv6,
  isPassing,
  newTarget,
  targetStates,
  unknownsMax,
  type WantedTarget,
} from "./target.ts";
import type { CheckPlan, CheckResult, ReplyCounts } from "./types.ts";

/** How many of the nodes that announce an address over BGP check it at the full rate. Their targets have the role "leading". */
export const leadingMax = 3;
/** The timeout of a batch: the time for the replies, and 150 ms for the request to the checking node and its result. */
const batchTimeoutMs = replyWithinMs + 150;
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
/** The time between two attempts by ARP or NDP while another host uses the address. They show when the conflict is over. */
const conflictGapMs = 5_000;
/** Urgent targets do not wait for the next interval. Their attempts begin in steps that are at least this far apart. */
const stepMs = 250;
/**
 * A working router's target may be delayed this much longer than others, because a router seldom fails for one address
 * alone.
 */
const routerDelayMaxMs = 60_000;

interface Running {
  readonly attempt: CheckAttempt;
  readonly beganAt: SteadyMs;
  parts: (BatchPart | undefined)[];
}

/** The check targets of this node, and the scheduler of their attempts. */
export class CheckTable {
  /**
   * Increases when a target is added or removed, or changes its state. The first answer of a node or link target outside the
   * sample does not count.
   */
  revision = 0;
  /** The Services for which an attempt has ended. The reader clears the set. */
  readonly attempted = new Set<string>();
  /** The number of attempts through this node in which some SYNs were lost, and others answered. */
  lossyAttempts = 0;
  /** This node's index among all speakers, and their number. They give the node its time slot. */
  slot = { index: 0, count: 1 };
  readonly targets = new Set<CheckTarget>();
  /** The targets that decisions depend on: those in the sample, standby targets, and those with a past or present fault. */
  readonly notable = new Set<CheckTarget>();
  readonly #byService = new Map<string, readonly CheckTarget[]>();
  readonly #running = new Map<CheckTarget, Running>();
  readonly batch = new Batch();
  #batchEndsAt: SteadyMs = Infinity;
  #intervalAt: SteadyMs = -Infinity;
  #steppedAt: SteadyMs = -Infinity;
  /** When the next urgent target is due. */
  #urgentAt: SteadyMs = Infinity;
  #intervals = 0;
  readonly #broadcasts = new BroadcastQuota();
  #isAlarmed = false;
  #cpu: CpuBudget | undefined;

  setCpuLimit(millicores: number | undefined): void {
    this.#cpu = millicores ? new CpuBudget(millicores) : undefined;
  }

  of(service: string): readonly CheckTarget[] {
    return this.#byService.get(service) ?? [];
  }

  /**
   * Replaces the targets of a Service. Targets that are set before the first {@link tick} are checked at once, and get no
   * grace period.
   */
  set(service: string, wanted: readonly WantedTarget[], now: SteadyMs): void {
    const before = this.of(service);
    const isFirst = this.#steppedAt === -Infinity;
    const targets = wanted.map((each) => {
      const isSame = ({ address, path, peer }: CheckTarget): boolean =>
        address === each.address && path === each.path && peer === each.peer;
      const known = before.find(isSame);
      const isRoleNew = known?.role !== each.role;
      const target = known
        ? Object.assign(known, each)
        : newTarget(service, each, isFirst ? -Infinity : now + graceMs, now);
      if (isRoleNew && !isFirst) target.dueAt = this.#after(target, 0, now);
      if (isRoleNew) this.#urgentAt = Math.min(this.#urgentAt, target.dueAt);
      if (known && isRoleNew && target.role === "leading") target.askedAt = now;
      if (target.hasConflict) this.#bringForward(target, target.attemptedAt + conflictGapMs);
      this.targets.add(target);
      this.#classify(target);
      return target;
    });
    for (const target of before.filter((each) => !targets.includes(each))) {
      this.targets.delete(target);
      this.notable.delete(target);
      this.#running.delete(target);
    }
    if (targets.length > 0) this.#byService.set(service, targets);
    else this.#byService.delete(service);
    if (targets.length + before.length > 0) this.revision++;
  }

  /**
   * Brings a Service's next attempts forward, because it or its endpoints changed, a user asked, or its last result is in
   * doubt.
   */
  hurry(service: string, why: "changed" | "asked" | "doubted", now: SteadyMs): void {
    for (const target of this.of(service)) {
      if (why === "asked" && target.role === "standby") continue;
      if (why === "changed" && target.path !== "node") continue;
      if (why !== "doubted") target[`${why}At`] = now;
      // The proxy needs a moment for a change.
      const at =
        why === "asked"
          ? now
          : this.#after(target, why === "changed" && isPassing(target) ? soonestMs : 0, now);
      this.#bringForward(target, Math.max(at, target.attemptedAt + soonestMs));
    }
  }

  /** Notes that clients get through although the check does not. The next attempt ends the target's fault. */
  overrule(target: CheckTarget, now: SteadyMs): void {
    target.servesClients = true;
    target.askedAt = now;
    this.#bringForward(target, now);
  }

  /** Takes the reply counts for the request with this `id`. */
  result(id: number, replies: readonly ReplyCounts[], now: SteadyMs): void {
    if (this.batch.result(id, replies)) this.#batchEndsAt = now;
  }

  nextDeadline(): SteadyMs {
    if (this.#running.size > 0) return this.#batchEndsAt;
    return this.targets.size > 0 ? Math.min(this.#intervalAt, this.#stepAt()) : Infinity;
  }

  /** Ends the current batch, and returns the requests of the next one. Call it at {@link nextDeadline}. */
  tick(now: SteadyMs, planOf: (target: CheckTarget) => CheckPlan): CheckRequest[] {
    const begin = (target: CheckTarget | undefined, depth?: Depth): void => {
      if (!target || this.#running.has(target)) return;
      const running = { attempt: this.#attempt(target, planOf(target), depth, now), beganAt: now, parts: [] };
      target.dueAt = Infinity;
      this.#running.set(target, running);
      this.#continue(target, running, now);
    };
    for (const [target, running] of this.#running) this.#continue(target, running, now);
    const sample = this.#isAlarmed
      ? [...this.notable].filter((target) => target.voter && isPassing(target))
      : [];
    for (const target of sample)
      if (target.role === "cluster-ip" || this.#affordable(now) > 0)
        begin(target, target.state === "answers" ? "alarm" : "burst");
    this.#isAlarmed = false;
    const isInterval = now >= this.#intervalAt;
    if (isInterval) for (const target of this.#routine(now)) begin(target);
    if (isInterval || now >= this.#stepAt()) for (const target of this.#due(isInterval, now)) begin(target);
    this.#batchEndsAt = now + batchTimeoutMs;
    // The sample comes first, because a busy sender leaves out the last packets.
    const all = [...this.#running].sort(([a], [b]) => Number(!a.voter) - Number(!b.voter));
    const parts = all.flatMap(([, { parts }]) => parts.filter((part) => part !== undefined));
    // The messages for one part cost about as much as one more packet.
    for (const { syns, acks } of parts) this.#cpu?.spend(1 + syns + acks, now);
    return this.batch.begin(parts);
  }

  /** Returns how many more attempts the CPU limit allows. */
  #affordable(now: SteadyMs): number {
    return (this.#cpu?.attempts(now) ?? Infinity) - this.#running.size;
  }

  #stepAt(): SteadyMs {
    return Math.max(this.#urgentAt, this.#steppedAt + stepMs, this.#cpu?.refilledAt ?? -Infinity);
  }

  /**
   * Starts an interval, and yields the targets that are checked in every interval. A canary must reach a Pod on another
   * node, or it misses a fault of the routes. If no cluster IP does, one of the sampled Services is checked too.
   */
  *#routine(now: SteadyMs): Generator<CheckTarget | undefined> {
    this.#intervalAt = now + checkIntervalMs;
    this.#intervals++;
    this.#broadcasts.renew(this.targets);
    const passing = [...this.targets].filter(
      (target) => target.path === "node" && target.state === "answers" && !target.last?.isOwn,
    );
    const sample = passing.filter(({ voter }) => voter);
    for (const family of Map.groupBy(sample, isIpv6).values()) {
      const clusterIps = family.filter(({ role }) => role === "cluster-ip");
      const best = clusterIps.find(({ pods }) => pods === "shared");
      yield best ?? clusterIps.find(({ pods }) => pods !== "all-here");
      if (best) continue;
      const services = family.filter(({ role }) => role !== "cluster-ip");
      const revealing = services.filter(({ pods }) => pods === "shared" || pods === "all-on-checker");
      yield this.#next(revealing, now) ?? this.#next(services, now);
    }
    yield this.#next(
      passing.filter(({ role }) => role === "leading"),
      now,
    );
  }

  /** Picks a namespace in turn, and returns its target that has waited longest. */
  #next(targets: readonly CheckTarget[], now: SteadyMs): CheckTarget | undefined {
    const free = targets.filter(
      (target) => !this.#running.has(target) && this.#after(target, soonestMs, target.attemptedAt) <= now,
    );
    const namespaces = [...Map.groupBy(free, ({ service }) => namespaceOf(service)).values()];
    return namespaces[this.#intervals % namespaces.length]?.reduce((a, b) =>
      b.attemptedAt < a.attemptedAt ? b : a,
    );
  }

  #due(isInterval: boolean, now: SteadyMs): CheckTarget[] {
    const waiting = [...this.targets].filter((target) =>
      target.path === "link"
        ? target.dueAt <= now && this.#broadcasts.allows(target)
        : (isInterval && target.dueAt <= now) || isUrgent(target),
    );
    const due = waiting
      .filter((target) => target.dueAt <= now && !this.#running.has(target))
      .map((target) => ({ target, rank: Number(!isAsked(target)), overdueAt: overdueAt(target) }))
      .sort((a, b) => a.rank - b.rank || a.overdueAt - b.overdueAt)
      .map(({ target }) => target);
    const room = Math.max(
      0,
      Math.min(
        isInterval ? most.interval : most.step,
        most.running - this.#running.size,
        Math.max(Number(isInterval), this.#affordable(now)),
      ),
    );
    const mayBegin = (target: CheckTarget): boolean =>
      target.path !== "link" || this.#broadcasts.take(target);
    const chosen = new Set(
      roundRobin(due, ({ service }) => namespaceOf(service))
        .values()
        .filter(mayBegin)
        .take(room),
    );
    this.#steppedAt = now;
    this.#urgentAt = Infinity;
    for (const target of waiting)
      if (isUrgent(target) && !chosen.has(target)) this.#urgentAt = Math.min(this.#urgentAt, target.dueAt);
    return [...chosen];
  }

  *#attempt(target: CheckTarget, plan: CheckPlan, wanted: Depth | undefined, now: SteadyMs): CheckAttempt {
    if (plan === "no-sender" && (isFailing(target) || target.state === "down")) return { result: "unknown" };
    if (typeof plan === "string") return { result: "unconfirmed", why: plan };
    const { last } = this.#siblingsOf(target).find((each) => each.path === "node" && isPassing(each)) ?? {};
    const port = last?.usesNodePort ? undefined : last?.port;
    if ("toNode" in plan)
      return port ? yield* routerAttempt(plan, port) : { result: "unconfirmed", why: "no-endpoint" };
    if ("neighbours" in plan)
      return yield* linkAttempt(plan, {
        turn: target.misses,
        isAnnounced: target.role === "leading",
        isInDoubt: targetStates[target.state].depth !== "routine",
        isLinkConfirmed: port !== undefined || target.passedAt > -Infinity,
      });
    if (target.last?.why && target.last.why !== "no-sender") target.graceEndsAt = now + graceMs;
    if (target.pods && target.pods !== plan.pods) target.changedAt = now;
    target.pods = plan.pods;
    // A reset from the node's own Pods shows that its proxy has the rules.
    const isYoung = now < target.graceEndsAt && !(plan.hasOwnPods && target.last?.refusal === "closed");
    const depth = wanted ?? (isYoung ? "known-silent" : targetStates[target.state].depth);
    // The last checking node is kept until an attempt misses, because its name is reported, and a change costs a write.
    const lastChecker = plan.checkers.findIndex(({ node }) => node === target.last?.by);
    return yield* nodeAttempt(isYoung ? { ...plan, comparisons: [] } : plan, {
      depth,
      last: target.last,
      turn: lastChecker < 0 || depth === "burst" ? target.misses : lastChecker,
      misses: target.misses,
      suspect: () => {
        this.#isAlarmed ||= !wanted && isPassing(target);
      },
    });
  }

  #continue(target: CheckTarget, running: Running, now: SteadyMs): void {
    const next = running.attempt.next(running.parts.map((part) => this.batch.replies.get(part)));
    if (!next.done) {
      running.parts = next.value;
      return;
    }
    this.#running.delete(target);
    target.attemptedAt = running.beganAt;
    this.#conclude(target, next.value, now);
  }

  #conclude(target: CheckTarget, found: CheckResult, now: SteadyMs): void {
    const { state: before } = target;
    const wasPassing = isPassing(target);
    advance(target, found, now);
    this.#classify(target);
    if (target.path === "node" && found.result === "lossy") this.lossyAttempts++;
    if (isPassing(target)) target.graceEndsAt = -Infinity;
    this.attempted.add(target.service);
    target.dueAt = Math.max(
      Math.min(target.dueAt, this.#after(target, gapOf(target, now), target.attemptedAt)),
      target.attemptedAt + soonestMs,
    );
    if (isUrgent(target)) this.#urgentAt = Math.min(this.#urgentAt, target.dueAt);
    if (target.state === before) return;
    const isFirstAnswer = before === "new" && target.state === "answers";
    if (!isFirstAnswer || target.voter || target.path === "router") this.revision++;
    if (isPassing(target) === wasPassing) return;
    // A router's target needs the port that answers, so it is checked again.
    for (const other of target.path === "node" ? this.#siblingsOf(target) : [])
      if (other.path === "router") this.#bringForward(other, this.#after(other, 0, now));
    // A recovery, or a fault of a link or router, may apply to all addresses. One Service that stops answering says nothing
    // about others.
    const isCommon =
      before === "down" ||
      isFailing({ state: before }) ||
      (target.path !== "node" && target.state === "stopping");
    if (!isCommon) return;
    for (const other of this.targets)
      if (
        targetStates[other.state].depth === targetStates[before].depth &&
        other.state !== "unconfirmed" &&
        other.path === target.path &&
        other.peer === target.peer
      )
        this.#bringForward(other, this.#after(other, 0, now));
  }

  #classify(target: CheckTarget): void {
    const isUsual = (target.state === "answers" || target.state === "new") && target.role !== "standby";
    if (target.voter || target.damping || !isUsual) this.notable.add(target);
    else this.notable.delete(target);
  }

  #bringForward(target: CheckTarget, at: SteadyMs): void {
    target.dueAt = Math.min(target.dueAt, at);
    if (isUrgent(target)) this.#urgentAt = Math.min(this.#urgentAt, target.dueAt);
  }

  #siblingsOf(target: CheckTarget): CheckTarget[] {
    return this.of(target.service).filter((other) => other !== target && other.address === target.address);
  }

  /**
   * Returns when the target's next attempt is due, about `gapMs` after `from`. Nodes that do not lead use their own time
   * slots.
   */
  #after({ role }: CheckTarget, gapMs: number, from: SteadyMs): SteadyMs {
    const { index, count } = this.slot;
    if (role === "leading" || role === "cluster-ip" || count <= leadingMax) return from + gapMs;
    const periodMs = (Math.max(gapMs, checkIntervalMs) * count) / leadingMax;
    return (Math.floor(from / periodMs - index / count) + 1 + index / count) * periodMs;
  }
}

/** Returns whether an attempt has been requested for the target, and has not ended yet. */
export function isAsked({ askedAt, attemptedAt }: CheckTarget): boolean {
  return askedAt > attemptedAt;
}

/** An urgent target does not wait for the next interval. */
function isUrgent(target: CheckTarget): boolean {
  const mayBecomeCheckable =
    target.last?.why !== undefined && target.dueAt < target.attemptedAt + targetStates.unconfirmed.gapMs[1];
  return (
    target.path !== "link" &&
    (targetStates[target.state].delayMaxMs === 0 || isAsked(target) || mayBecomeCheckable)
  );
}

/** Returns when the target becomes overdue. The scheduler takes the earliest first. */
function overdueAt({ dueAt, state, path }: CheckTarget): SteadyMs {
  return (
    dueAt + targetStates[state].delayMaxMs + (path === "router" && state === "answers" ? routerDelayMaxMs : 0)
  );
}

/** Returns the time from the target's last attempt to its next one. */
function gapOf(target: CheckTarget, now: SteadyMs): number {
  const { state, role, unknowns, since, graceEndsAt } = target;
  const [least, most] = targetStates[state].gapMs;
  if (target.last?.why && unknowns === 0) return most;
  if (target.hasConflict && state === "answers") return conflictGapMs;
  const isFollowedClosely =
    state === "answers"
      ? target.damping?.failure || now - target.changedAt < changedMs
      : role === "cluster-ip" && state !== "unconfirmed";
  if (isFollowedClosely || (unknowns > 0 && unknowns < unknownsMax)) return soonestMs;
  if (role !== "leading" && target.path === "node" && (state === "stopping" || state === "down")) return most;
  const gapMs = Math.min(most, Math.max(least, (now - since) / 2));
  return target.path === "node" && now < graceEndsAt
    ? Math.min(gapMs, graceEndsAt - target.attemptedAt)
    : gapMs;
}
