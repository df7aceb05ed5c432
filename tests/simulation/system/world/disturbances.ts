/** What an action can disturb, and the time that the product has to recover from it, counted from the action's end. */
export const recoveryMs = {
  /** An object changed. A node waits 2 s for kube-proxy before it announces a Service with the policy Local. */
  objects: 4_000,
  /** A BGPPeer or a node's labels changed, which may end sessions once the speakers know. */
  peers: 4_000,
  /** A node was drained. It withdraws its routes after 5 s, and its status objects follow 5 s later. */
  drain: 11_000,
  /** Speakers failed, or did not reach each other. */
  members: 4_000,
  /** The LAN had no clear parts: it lost or delayed packets, or carried them one way. */
  links: 4_000,
  /** A speaker's main thread or its `nft` was late, so its rules may be outdated. */
  rules: 3_000,
  /** Passed packets were dropped. The takeover delay changes back when the probes have returned for 10 s. */
  takeover: 11_000,
  /** Optional features have started again. They repeat their writes, and the takeover delay changes back after 10 s. */
  features: 15_000,
  /** Nodes disagreed about the time, and so about the end of flap damping or of a failback delay. */
  clocks: 4_000,
  /** A controller has recorded an incident. It writes at most every 10 s, and may learn of the end after a write. */
  incidents: 13_000,
  /** BGP sessions may have ended. An attempt to connect and the pause after it take up to 10 s each. */
  sessions: 22_000,
  /** A node failed the delivery check. It must pass for 5 s, and twice as long after each relapse. */
  delivery: 24_000,
  /** Copies of objects may be stale, and writes may have failed. The longest backoff is 15 s. */
  copies: 25_000,
  /** The leader may be gone. Its Lease lasts 30 s. */
  leader: 40_000,
};

export type Aspect = keyof typeof recoveryMs;
const aspects = Object.keys(recoveryMs) as Aspect[];

/** Tells the invariants what the actions so far excuse. */
export class Disturbances {
  readonly #untilMs = new Map<Aspect, number>();

  add(disturbed: readonly Aspect[], durationMs = 0): void {
    const now = performance.now();
    for (const aspect of disturbed)
      this.#untilMs.set(aspect, Math.max(this.calmAtMs([aspect]), now + durationMs + recoveryMs[aspect]));
    if (!this.isCalm(["peers"])) this.#untilMs.set("peers", this.calmAtMs(["peers", "copies"]));
  }

  calmAtMs(of: readonly Aspect[] = aspects): number {
    return Math.max(...of.map((aspect) => this.#untilMs.get(aspect) ?? 0));
  }

  isCalm(of: readonly Aspect[] = aspects): boolean {
    return performance.now() >= this.calmAtMs(of);
  }
}
