import { newsIn } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { SpeakerEvent } from "./events.ts";
import { type Part, phases, type View, type Wishes, type Yields } from "./part.ts";

type Name = keyof View;

/** These may change hundreds of times a second. */
const frequent = new Set<Name>(["services", "readyPods", "localPods", "announcements", "bgp"]);

interface ViewReader {
  wake(name: Name): void;
}

/** A value of the view that some part has read. */
interface Watched {
  readonly name: Name;
  readonly readers: Set<ViewReader>;
  version: unknown;
}

/** Finds the changes of a view. That runs after every event, so each value is compared once, however many parts read it. */
export class Changes {
  readonly #watched: Watched[] = [];

  constructor(readonly view: View & { readonly wishes: { revision: number } }) {}

  /** The view for one reader, which is woken when a value that it has read changes. */
  viewFor(reader: ViewReader, changed?: View["changed"]): View {
    const read = new Set<Name>(["now"]);
    return new Proxy(this.view, {
      get: (view, name: Name) => {
        if (name === "changed") return changed;
        if (!read.has(name)) this.#watch(name, reader);
        read.add(name);
        return view[name];
      },
    });
  }

  #watch(name: Name, reader: ViewReader): void {
    const known = this.#watched.find((each) => each.name === name);
    if (known) known.readers.add(reader);
    else this.#watched.push({ name, readers: new Set([reader]), version: versionOf(this.view[name]) });
  }

  /** Wakes the readers of what has changed. A part that has just decided knows its own changes. */
  find(decided?: RunningPart): void {
    for (const watched of this.#watched) {
      const version = versionOf(this.view[watched.name]);
      if (version === watched.version) continue;
      watched.version = version;
      for (const reader of watched.readers) if (reader !== decided) reader.wake(watched.name);
    }
  }
}

/** Calls one part, and knows from what it has read when it must decide again. */
export class RunningPart {
  /** The versions at its last call of `changed`. */
  readonly #asked = new Map<Name, unknown>();
  readonly #noting: View;
  readonly #phases: ReadonlySet<string>;
  #decidedAt: SteadyMs = -Infinity;
  #wakesAt: SteadyMs = -Infinity;
  #deadline: SteadyMs = Infinity;
  #hasRun = true;
  #wishes: Wishes = {};
  readonly #reporting: View;
  #news: unknown;
  #mayHaveNews = true;

  constructor(
    readonly part: Part,
    private readonly changes: Changes,
  ) {
    this.#phases = new Set(part.decide && phases.slice(phases.indexOf(part.from ?? "checking")));
    const changed = (...names: Name[]): boolean => names.filter((name) => this.#isNew(name)).length > 0;
    this.#noting = changes.viewFor(this, changed);
    this.#reporting = changes.viewFor({
      wake: () => {
        this.#mayHaveNews = true;
      },
    });
  }

  *handle(event: SpeakerEvent): Yields {
    this.#hasRun = true;
    yield* this.part.handles?.[event.type]?.(event as never, this.changes.view) ?? [];
  }

  *decide(): Yields {
    this.#hasRun = true;
    this.#decidedAt = this.changes.view.now.steadyMs;
    this.#wakesAt = Infinity;
    yield* this.part.decide?.(this.#noting) ?? [];
    this.changes.find(this);
    if (this.publish()) this.changes.find();
  }

  wake(name: Name): void {
    this.#wakesAt = Math.min(
      this.#wakesAt,
      this.#decidedAt + (frequent.has(name) ? (this.part.pauseMs ?? 0) : 0),
    );
  }

  /** When it must decide because of a change, or `byTime` also because of its own deadline. */
  dueAt(byTime: boolean): SteadyMs {
    const at = byTime ? Math.min(this.#wakesAt, this.#deadline) : this.#wakesAt;
    if (at === Infinity) return at;
    const { config, phase, isStopped } = this.changes.view;
    return config && !isStopped && this.#phases.has(phase) ? at : Infinity;
  }

  /** Puts its results into the view. True if one differs from the last. */
  publish(): boolean {
    if (!this.#hasRun) return false;
    this.#hasRun = false;
    this.#mayHaveNews = true;
    const { part } = this;
    const { view } = this.changes;
    const changed = Object.entries(part.results?.() ?? {}).filter(
      ([name, value]) => !isEqual(view[name as Name], value),
    );
    Object.assign(view, Object.fromEntries(changed));
    const { kernel, reads, gateways, delaysStartMs } = part;
    const wishes = { kernel, reads, gateways, delaysStartMs };
    const areWishesNew = kernel !== this.#wishes.kernel || !isEqual(wishes, this.#wishes);
    if (areWishesNew) view.wishes.revision++;
    this.#wishes = wishes;
    this.#deadline = part.nextDeadline?.() ?? Infinity;
    return areWishesNew || changed.length > 0;
  }

  /** Whether its report has changed since the last call. */
  hasNews(): boolean {
    const { part } = this;
    if (!this.#mayHaveNews || !(part.report || part.news)) return false;
    this.#mayHaveNews = false;
    const before = this.#news;
    this.#news = [part.report && newsIn(part.report(this.#reporting)), part.news?.(this.#reporting)];
    return !isEqual(before, this.#news);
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
