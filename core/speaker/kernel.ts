import { isEqual } from "#core/cluster/mod.ts";
import { emptied, hasLease, isEmpty, type KernelState, withLease } from "#core/kernel/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type Clients, clientsOf, withClients } from "#core/traffic/mod.ts";
import type { SpeakerAction, SpeakerEvent } from "./events.ts";
import type { FoundAreas, KernelArea, Part, View } from "./part.ts";

/** After a decision, changes wait this long. */
const pauseMs = 100;
const renewEveryMs = 20_000;

/** Collects what the parts want in the kernel into one action, and tells them what came of it. */
export class WantedKernel {
  #revision = 0;
  #appliedRevision = 0;
  /** By part, with the revision in which it last changed. */
  readonly #shares = new Map<string, { state: KernelState | undefined; revision: number }>();
  readonly #errors = new Map<string, string | undefined>();
  #reads: readonly KernelArea[] = [];
  #found: FoundAreas = {};
  #clients: Clients | undefined;
  #areClientsChanged = false;
  #isChanged = false;
  #pausedUntil: SteadyMs = -Infinity;
  #renewAt: SteadyMs = -Infinity;
  #hasLease = false;
  #phase: "running" | "stopping" | "stopped" = "running";

  /**
   * The kernel gets the shares in the order of the parts. `view` is undefined until there is a configuration. A lease
   * outlasts the speaker by `restartMs`.
   */
  constructor(
    private readonly parts: Readonly<Record<string, Part>>,
    private readonly view: (now: SteadyMs) => Omit<View, "found" | "error" | "isPending"> | undefined,
    private readonly restartMs: number,
    private readonly actions: SpeakerAction[],
  ) {}

  /** Something in the view has. */
  changed(): void {
    this.#isChanged = true;
  }

  nextDeadline(): SteadyMs {
    if (this.#phase !== "running") return Infinity;
    let at = Math.min(
      this.#isChanged ? this.#pausedUntil : Infinity,
      this.#hasLease ? this.#renewAt : Infinity,
    );
    for (const name in this.parts) at = Math.min(at, this.parts[name]?.decideAt ?? Infinity);
    return at;
  }

  decide(now: SteadyMs): void {
    this.#isChanged = false;
    const view = this.view(now);
    if (!view || this.#phase !== "running") return;
    this.#pausedUntil = now + pauseMs;
    this.#findClients(view);
    for (const [name, part] of Object.entries(this.parts)) {
      const isPending = (this.#shares.get(name)?.revision ?? 0) > this.#appliedRevision;
      part.decide?.({ ...view, found: this.#found, error: this.#errors.get(name), isPending }, now);
    }
    this.update(now);
  }

  /** Decides at once, so that the driver does not restore a route whose link has gone. */
  found(areas: FoundAreas, now: SteadyMs): void {
    this.#found = { ...this.#found, ...areas };
    this.decide(now);
  }

  applied({ revision, parts }: Extract<SpeakerEvent, { type: "kernel" }>): void {
    this.#appliedRevision = revision;
    for (const [part, result] of Object.entries(parts)) {
      const error = result === "done" ? undefined : result.error;
      if (error !== undefined && error !== this.#errors.get(part))
        this.actions.push({
          do: "log",
          level: "warn",
          message: "cannot change the kernel",
          fields: { part, error },
        });
      this.#errors.set(part, error);
    }
    this.changed();
  }

  /** Passes on what the parts want now. Returns the revision to wait for, or undefined if the kernel has been given all. */
  update(now: SteadyMs): number | undefined {
    const reads = [...new Set(Object.values(this.parts).flatMap((part) => part.reads ?? []))];
    const isDue = now >= this.#renewAt;
    if (this.#phase === "running")
      this.#want((part) => part.kernel(), reads, isDue ? now + renewEveryMs : this.#renewAt);
    return this.#revision > this.#appliedRevision ? this.#revision : undefined;
  }

  /** The speaker's sessions end from now on, and that must change nothing. */
  stop(): void {
    if (this.#phase === "running") this.#phase = "stopping";
  }

  leavesSomething(now: SteadyMs): boolean {
    return Object.values(this.parts).some((part) => !isEmpty(part.leftBehind(now) ?? {}));
  }

  /** The last word, unless the product then turns out to be uninstalled. */
  leave(now: SteadyMs): void {
    if (this.#phase !== "stopped") this.#want((part) => part.leftBehind(now), [], now);
  }

  uninstall(): void {
    this.#phase = "stopped";
    this.#want((part) => part.kernel() && emptied(part.kernel() ?? {}), [], this.#renewAt);
  }

  #findClients({ config, interfaces, nodes }: Pick<View, "config" | "interfaces" | "nodes">): void {
    const { links } = this.#found;
    if (!links) return;
    const internalIPs = [...nodes.values()].flatMap((node) => node.internalIPs);
    const clients = clientsOf({ links, interfaces, config, internalIPs });
    this.#areClientsChanged ||= !isEqual(clients, this.#clients);
    this.#clients = clients;
  }

  #want(
    shareOf: (part: Part) => KernelState | undefined,
    reads: readonly KernelArea[],
    renewAt: SteadyMs,
  ): void {
    const revision = this.#revision + 1;
    const changed = Object.entries(this.parts)
      .map(([name, part]) => [name, shareOf(part)] as const)
      .filter(([name, state]) => state !== this.#shares.get(name)?.state);
    const isRenewed = this.#hasLease && (renewAt !== this.#renewAt || this.#areClientsChanged);
    this.#areClientsChanged = false;
    if (changed.length === 0 && !isRenewed && isEqual(reads, this.#reads)) return;
    for (const [name, state] of changed) this.#shares.set(name, { state, revision });
    // What is no longer watched would be out of date when it is needed again.
    this.#found = Object.fromEntries(reads.map((area) => [area, this.#found[area]])) as FoundAreas;
    this.#reads = reads;
    this.#revision = revision;
    this.#renewAt = renewAt;
    const wanted = Object.keys(this.parts).flatMap((name) => {
      const { state } = this.#shares.get(name) ?? {};
      return state
        ? [[name, withLease(withClients(state, this.#clients), renewAt + this.restartMs)] as const]
        : [];
    });
    this.#hasLease = wanted.some(([, state]) => hasLease(state));
    this.actions.push({ do: "set-kernel", wanted: Object.fromEntries(wanted), reads, revision });
  }
}
