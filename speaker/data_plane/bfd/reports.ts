import type { TimeSource } from "#clock/mod.ts";
import {
  detectionTime,
  diagnosticName,
  echoInterval,
  isEchoActive,
  toMs,
  transmitInterval,
} from "#core/bfd/mod.ts";
import type { BfdSessionStatus } from "#core/speaker/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import type { DrivenSession } from "./session.ts";

/** For counters and intervals; a change of state is reported at once. */
const countersIntervalMs = 500;
/** Reporting a session costs as much as several of its packets, so many sessions are reported less often. */
const intervalPerSessionMs = 10;

/** Reports the sessions to the main thread. */
export class BfdReports {
  readonly #changed = new Set<DrivenSession>();
  #dueAt: SteadyMs = -Infinity;

  constructor(
    private readonly clock: TimeSource,
    private readonly report: (report: { type: "bfd"; sessions: BfdSessionStatus[] }) => void,
  ) {}

  changed(session: DrivenSession, isUrgent: boolean): void {
    if (isUrgent) this.#send([session]);
    else this.#changed.add(session);
  }

  forget(session: DrivenSession): void {
    this.#changed.delete(session);
  }

  nextDeadline(): SteadyMs {
    return this.#changed.size > 0 ? this.#dueAt : Infinity;
  }

  tick(now: SteadyMs): void {
    if (this.nextDeadline() > now) return;
    this.#dueAt = now + Math.max(countersIntervalMs, this.#changed.size * intervalPerSessionMs);
    this.#send([...this.#changed]);
    this.#changed.clear();
  }

  #send(sessions: readonly DrivenSession[]): void {
    this.report({ type: "bfd", sessions: sessions.map((session) => this.#reportOf(session)) });
  }

  #reportOf({
    settings,
    session,
    counters,
    lastDown,
    lastDiscard,
    problem,
  }: DrivenSession): BfdSessionStatus {
    const { bfd, since, remote, transmitAt } = session;
    const detectionUs = detectionTime(session);
    const echoUs = isEchoActive(session) ? echoInterval(session) : undefined;
    return {
      key: settings.key,
      state: bfd.SessionState,
      remoteState: bfd.RemoteSessionState,
      since: this.#toEpoch(since),
      localDiscr: bfd.LocalDiscr,
      remoteDiscr: bfd.RemoteDiscr,
      ...(bfd.LocalDiag !== 0 && { diagnostic: diagnosticName(bfd.LocalDiag) }),
      ...(remote && remote.diag !== 0 && { remoteDiagnostic: diagnosticName(remote.diag) }),
      ...(transmitAt !== undefined && { transmitIntervalMs: toMs(transmitInterval(session)) }),
      ...(detectionUs !== undefined && { detectionTimeMs: toMs(detectionUs) }),
      ...(echoUs !== undefined && { echoIntervalMs: toMs(echoUs) }),
      ...(lastDown && { lastDown: { ...lastDown, at: this.#toEpoch(lastDown.at) } }),
      ...(lastDiscard && { lastDiscard: { ...lastDiscard, at: this.#toEpoch(lastDiscard.at) } }),
      problem,
      counters: { ...counters },
    };
  }

  #toEpoch(monotonicMs: SteadyMs): WallMs {
    return Math.round(this.clock.now() - (this.clock.steady() - monotonicMs));
  }
}
