import { isEqual } from "#core/equal/mod.ts";
import { emptied, hasLease, isEmpty, type KernelState, withLease } from "#core/kernel/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type Clients, clientsOf, withClients } from "#core/traffic/mod.ts";
import { type EventOf, type FoundAreas, type KernelArea, log } from "./events.ts";
import type { Handlers, Part, Results, View, Wishes, Yields } from "./part.ts";
import type { SpeakerSettings } from "./settings.ts";
import { restartLimitMs } from "./traffic/times.ts";

const renewEveryMs = 20_000;

type Shares = ReadonlyMap<string, KernelState | undefined>;

/** Collects what the parts want in the kernel into one action, and tells them what came of it. */
export class WantedKernel implements Part {
  readonly from = "waiting";
  /** A lease outlasts the speaker by this time, in which other nodes may send packets here. */
  readonly #restartMs: number;
  #revision = 0;
  /** By revision, from the last one that the kernel was given. */
  readonly #ordered = new Map<number, Shares>();
  readonly #applied = Object.assign(new Map<Wishes, { share: KernelState | undefined; error?: string }>(), {
    revision: 0,
  });
  /** The shares with clients and lease. The driver does not compare a table that is the same object. */
  #completed = new WeakMap<KernelState, KernelState>();
  #areas: readonly KernelArea[] = [];
  #found: FoundAreas = {};
  #clients: Clients | undefined;
  #renewAt: SteadyMs = -Infinity;
  #hasLease = false;
  #isUninstalled = false;

  constructor({ standInMs = 0 }: SpeakerSettings) {
    this.#restartMs = Math.max(restartLimitMs, standInMs);
  }

  readonly handles: Handlers = {
    "kernel-found": ({ found }) => {
      this.#found = { ...this.#found, ...found };
    },
    kernel: (event, view) => this.#noteResults(event, view),
    // The last word, unless the product then turns out to be uninstalled.
    "bgp-stopped": (_, view) =>
      this.#isUninstalled ? [] : this.#want(leftBehind(view), [], view.now.steadyMs),
    uninstalled: (_, view) => {
      this.#isUninstalled = true;
      const shares = sharesOf(view, ({ kernel }) => kernel && emptied(kernel));
      return this.#want(shares, [], this.#renewAt);
    },
  };

  results(): Partial<Results> {
    return { found: this.#found, applied: this.#applied };
  }

  nextDeadline(): SteadyMs {
    return this.#hasLease ? this.#renewAt : Infinity;
  }

  decide(view: View): Yields {
    const { config, interfaces = [], nodes, found, wishes, now } = view;
    let clients = this.#clients;
    if (found.links && view.changed("config", "interfaces", "nodes", "found")) {
      const internalIPs = [...nodes.values()].flatMap((node) => node.internalIPs);
      clients = clientsOf({ links: found.links, interfaces, config, internalIPs });
    }
    const areas = [...new Set(wishes.values().flatMap(({ reads = [] }) => reads))];
    const renewAt = now.steadyMs >= this.#renewAt ? now.steadyMs + renewEveryMs : this.#renewAt;
    const shares = sharesOf(view, ({ kernel }) => kernel);
    return this.#want(shares, areas, renewAt, clients);
  }

  leavesSomething(view: View): boolean {
    return [...leftBehind(view).values()].some((state) => !isEmpty(state ?? {}));
  }

  *#noteResults({ revision, parts }: EventOf<"kernel">, { wishes }: View): Yields {
    for (const earlier of this.#ordered.keys()) if (earlier < revision) this.#ordered.delete(earlier);
    for (const [name, part] of wishes) {
      const before = this.#applied.get(part);
      const share = this.#ordered.get(revision)?.get(name);
      const error = typeof parts[name] === "object" ? parts[name].error : undefined;
      if (error !== undefined && error !== before?.error)
        yield log("warn", "cannot change the kernel", { part: name, error });
      if (share !== before?.share || error !== before?.error)
        this.#applied.set(part, { share, error }).revision++;
    }
  }

  *#want(shares: Shares, reads: readonly KernelArea[], renewAt: SteadyMs, clients = this.#clients): Yields {
    const before = this.#ordered.get(this.#revision);
    const isSame = shares.entries().every(([name, state]) => state === before?.get(name));
    const isRenewed = renewAt !== this.#renewAt || !isEqual(clients, this.#clients);
    if (isRenewed) this.#completed = new WeakMap();
    this.#clients = clients;
    if (isSame && !(isRenewed && this.#hasLease) && isEqual(reads, this.#areas)) return;
    this.#ordered.set(++this.#revision, shares);
    // What is no longer watched would be out of date when it is needed again.
    this.#found = Object.fromEntries(reads.map((area) => [area, this.#found[area]])) as FoundAreas;
    this.#areas = reads;
    this.#renewAt = renewAt;
    const wanted: Record<string, KernelState> = {};
    for (const [name, state] of shares)
      if (state)
        wanted[name] = this.#completed.getOrInsertComputed(state, () =>
          withLease(withClients(state, clients), renewAt + this.#restartMs),
        );
    this.#hasLease = Object.values(wanted).some(hasLease);
    yield { do: "set-kernel", wanted, reads, revision: this.#revision };
  }
}

function sharesOf({ wishes }: View, shareOf: (part: Wishes) => KernelState | undefined): Shares {
  return new Map(wishes.entries().map(([name, part]) => [name, shareOf(part)]));
}

function leftBehind(view: View): Shares {
  return sharesOf(view, (part) => (part.leftBehind ? part.leftBehind(view.now.steadyMs) : part.kernel));
}
