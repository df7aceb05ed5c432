import { isEqual } from "#core/equal/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { SpeakerEvent } from "./events.ts";
import { type Part, phases, type View, type Wishes, type Yields } from "./part.ts";

type Name = keyof View;

/** These may change hundreds of times a second. */
const frequent = new Set<Name>(["services", "readyPods", "localPods", "announcements", "bgp"]);

/** Calls one part, and knows from what it has read when it must decide again. */
export class RunningPart {
  /** The versions of all that it has ever read: at its last decision, and at its last call of `changed`. */
  readonly #read = new Map<Name, unknown>();
  readonly #asked = new Map<Name, unknown>();
  readonly #noting: View;
  #decidedAt: SteadyMs | undefined;
  #hasRun = true;
  #wishes: Wishes = {};

  constructor(
    readonly part: Part,
    private readonly view: View & { readonly wishes: { revision: number } },
  ) {
    const changed = (...names: Name[]): boolean => names.filter((name) => this.#isNew(name)).length > 0;
    this.#noting = new Proxy(view, {
      get: (_, name: Name) => {
        if (name === "changed") return changed;
        if (name !== "now") this.#read.set(name, undefined);
        return view[name];
      },
    });
  }

  *handle(event: SpeakerEvent): Yields {
    this.#hasRun = true;
    yield* this.part.handles?.[event.type]?.(event as never, this.view) ?? [];
  }

  *decide(): Yields {
    this.#hasRun = true;
    this.#decidedAt = this.view.now.steadyMs;
    yield* this.part.decide?.(this.#noting) ?? [];
    for (const name of this.#read.keys()) this.#read.set(name, versionOf(this.view[name]));
    this.publish();
  }

  /** When it must decide because of a change, or `byTime` also because of its own deadline. */
  dueAt(byTime: boolean): SteadyMs {
    const { part, view } = this;
    const isEarly = !view.config || phases.indexOf(view.phase) < phases.indexOf(part.from ?? "checking");
    if (!part.decide || isEarly || view.isStopped) return Infinity;
    if (this.#decidedAt === undefined) return -Infinity;
    let at = (byTime ? part.nextDeadline?.() : undefined) ?? Infinity;
    for (const [name, version] of this.#read)
      if (versionOf(view[name]) !== version)
        at = Math.min(at, this.#decidedAt + (frequent.has(name) ? (part.pauseMs ?? 0) : 0));
    return at;
  }

  /** Puts its results into the view. One that equals the last wakes nobody. */
  publish(): void {
    if (!this.#hasRun) return;
    this.#hasRun = false;
    const { part, view } = this;
    for (const [name, value] of Object.entries(part.results?.() ?? {}))
      if (!isEqual(view[name as Name], value)) Object.assign(view, { [name]: value });
    const { kernel, reads, gateways, delaysStartMs } = part;
    const wishes = { kernel, reads, gateways, delaysStartMs };
    if (kernel !== this.#wishes.kernel || !isEqual(wishes, this.#wishes)) view.wishes.revision++;
    this.#wishes = wishes;
  }

  #isNew(name: Name): boolean {
    const version = versionOf(this.#noting[name]);
    const isNew = !this.#asked.has(name) || this.#asked.get(name) !== version;
    this.#asked.set(name, version);
    return isNew;
  }
}

function versionOf(value: unknown): unknown {
  return (value as { revision?: number } | undefined)?.revision ?? value;
}
