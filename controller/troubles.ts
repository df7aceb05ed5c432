import type { BgpSessionRow } from "#core/cluster/mod.ts";
import type { ConfigFinding, ConfigIssue } from "#core/config/mod.ts";
import type { ServiceBook } from "#core/ipam/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { Overview, PoolSummary } from "#core/report/mod.ts";
import type { ApiContact, Clock, Informer, VersionedService } from "#k8s/mod.ts";
import type { Troubles } from "./attention.ts";
import { membershipOf } from "./membership.ts";
import { missingRights } from "./missing_rights.ts";
import { OngoingConditions } from "./ongoing_conditions.ts";
import { fullPools, poolRefusals } from "./pool_refusals.ts";
import type { ServiceTable } from "./service_table.ts";
import type { Speakers } from "./speakers.ts";
import type { World } from "./world.ts";

interface Parts {
  book: ServiceBook;
  services: Informer<VersionedService>;
  table: ServiceTable;
  speakers: Speakers;
  world: World;
  issues(): readonly ConfigIssue[];
  findings(): readonly ConfigFinding[];
  clock: Clock;
  /** State of the connection to the API server; absent for a single reading, which does not need it. */
  contact?: Pick<ApiContact, "cachedSince" | "problem" | "denials">;
  /** The cluster is read once: problems count at once. */
  isSingleReading?: boolean;
  /** A condition has lasted long enough to be reported, without any new change. */
  due(): void;
}

/** Two nodes may both announce an address for this long: a handover, not a conflict. */
const conflictGraceMs = 2_000;
/** An address that was just allocated is not announced yet. */
const unannouncedGraceMs = 5_000;

/** Current problems, each with the time since when it exists. Short ones are not reported. */
export class TroubleWatch {
  readonly #parts: Parts;
  readonly #conflicts = new OngoingConditions();
  /** Each with its reason, cached because there may be thousands. */
  readonly #unannounced = new OngoingConditions<Reason>();
  /** Services that wait for an address. */
  readonly #pending = new Set<string>();
  #apiSince: number;
  #looksAgain = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#apiSince = parts.clock.now();
    parts.services.onConnection(() => {
      this.#apiSince = parts.clock.now();
    });
  }

  /** From the watch of Services alone, without a delay. */
  get api(): Overview["api"] {
    return { connected: this.#parts.services.connected, since: this.#apiSince };
  }

  serviceChanged(service: string): void {
    const state = this.#parts.table.stateOf(service);
    const isUnannounced = state === "unannounced";
    if (state === "pending") this.#pending.add(service);
    else this.#pending.delete(service);
    this.#unannounced.set(service, isUnannounced, this.#parts.clock.now());
    if (isUnannounced) this.#lookAgain();
  }

  /** Nodes, sessions or the configuration changed: the reason of each Service may have changed. */
  factsChanged(): void {
    this.#unannounced.forgetNotes();
  }

  announcementChanged(address: string): void {
    const { speakers, clock } = this.#parts;
    const isConflict = speakers.announcers.answeringFor(address).length > 1;
    this.#conflicts.set(address, isConflict, clock.now());
    if (isConflict) this.#lookAgain();
  }

  /** Runs until every condition has lasted for its grace period. */
  #lookAgain(): void {
    if (this.#looksAgain) return;
    this.#looksAgain = true;
    const { clock, due } = this.#parts;
    clock.after(conflictGraceMs, () => {
      this.#looksAgain = false;
      due();
      // One step longer than the grace period, so that the next check reports what has just reached it.
      const ageMs = unannouncedGraceMs + conflictGraceMs;
      const now = clock.now();
      if (this.#unannounced.hasYoungerThan(now, ageMs) || this.#conflicts.hasYoungerThan(now, ageMs)) {
        this.#lookAgain();
      }
    });
  }

  /** The number of Services, and how many of them wait for an address. */
  counts(): Overview["services"] {
    const { size: total } = this.#parts.table;
    return { total, assigned: total - this.#pending.size, pending: this.#pending.size };
  }

  /** Services that wait for an address, the oldest first. */
  pending(): Troubles["pending"][number][] {
    const { book, services, clock } = this.#parts;
    const found = [];
    for (const key of this.#pending) {
      const decision = book.decision(key);
      if (!decision || decision.addresses.length > 0) continue;
      const at = services.get(key)?.creationTimestampMs ?? clock.now();
      found.push({ service: key, why: decision.pending, fullPools: fullPools(decision.trace), at });
    }
    return found.sort((a, b) => a.at - b.at);
  }

  now(pools: readonly PoolSummary[], sessions: readonly BgpSessionRow[]): Troubles {
    const { contact, speakers, book, issues, clock, isSingleReading } = this.#parts;
    const now = clock.now();
    const graceMs = (ms: number) => (isSingleReading ? 0 : ms);
    return {
      cached:
        contact?.cachedSince === undefined
          ? undefined
          : { since: contact.cachedSince, problem: contact.problem },
      isHolding: book.isHolding,
      denials: missingRights(contact?.denials() ?? [], speakers.announcers.states()),
      silentSpeakers: speakers.silent(),
      conflicts: this.#conflicts.since(now, graceMs(conflictGraceMs)).map(({ key, at }) => ({
        address: key,
        nodes: speakers.announcers.answeringFor(key).sort(),
        at,
      })),
      foreign: speakers.announcers.conflicts(),
      ringBlocked: membershipOf([], speakers.announcers.states()).ringBlocked,
      unannounced: this.#unannounced.since(now, graceMs(unannouncedGraceMs)).map((held) => {
        held.note ??= this.#whyUnannounced(held.key);
        return { service: held.key, why: held.note, at: held.at };
      }),
      pending: this.pending(),
      refusals: (service) => poolRefusals(book.decision(service)?.trace ?? []),
      sessions,
      pools,
      issues: issues(),
      findings: this.#parts.findings(),
    };
  }

  #whyUnannounced(service: string): Reason | undefined {
    const decision = this.#parts.book.announced(service);
    return decision && this.#parts.world.whyUnannounced(decision);
  }
}
