export interface ProberOrder {
  readonly targets: readonly string[];
  /** Between rounds; the first order sets it. */
  readonly everyMs: number;
}

export interface Probe {
  readonly address: string;
  /** Epoch ms when it was sent. */
  readonly atMs: number;
}

export interface Probes {
  sent: number;
  /** `inARow` counts this probe and the lost ones directly before it. */
  lost: (Probe & { readonly inARow: number })[];
  doubled: Probe[];
  /** Targets that have not answered yet. Their probes count from the first answer on. */
  silent: string[];
}

interface Target {
  hasAnswered: boolean;
  lostInARow: number;
}

interface Round {
  readonly atMs: number;
  readonly probes: Map<string, { readonly target: Target; answers: number }>;
}

/** A probe without an answer by then is lost. */
export const patienceMs = 1_000;

/** Matches ARP replies with the probes that asked for them. */
export class ProbeLedger {
  #targets = new Map<string, Target>();
  readonly #rounds = new Map<number, Round>();
  #closed: Omit<Probes, "silent"> = { sent: 0, lost: [], doubled: [] };

  setTargets(addresses: readonly string[]): void {
    this.#targets = new Map(
      addresses.map((address) => [
        address,
        this.#targets.get(address) ?? { hasAnswered: false, lostInARow: 0 },
      ]),
    );
  }

  /** Returns the addresses to probe. */
  openRound(id: number, atMs: number): string[] {
    const probes = new Map([...this.#targets].map(([address, target]) => [address, { target, answers: 0 }]));
    this.#rounds.set(id, { atMs, probes });
    return [...probes.keys()];
  }

  answered(id: number, address: string): void {
    const probe = this.#rounds.get(id)?.probes.get(address);
    if (probe) probe.answers++;
  }

  closeRounds(nowMs: number): void {
    for (const [id, { atMs, probes }] of this.#rounds) {
      if (nowMs - atMs < patienceMs) return;
      this.#rounds.delete(id);
      for (const [address, { target, answers }] of probes) {
        target.hasAnswered ||= answers > 0;
        if (!target.hasAnswered) continue;
        this.#closed.sent++;
        target.lostInARow = answers === 0 ? target.lostInARow + 1 : 0;
        if (answers === 0) this.#closed.lost.push({ address, atMs, inARow: target.lostInARow });
        if (answers > 1) this.#closed.doubled.push({ address, atMs });
      }
    }
  }

  /** The rounds closed since the last call. */
  take(): Probes {
    const closed = this.#closed;
    this.#closed = { sent: 0, lost: [], doubled: [] };
    const silent = [...this.#targets].filter(([, target]) => !target.hasAnswered);
    return { ...closed, silent: silent.map(([address]) => address) };
  }
}
