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

/** Finds the changes of a view. Each value is compared once, however many parts read it. */
export class Changes {
  /** The values that some part has read. */
  readonly #watched = new Map<string, { readonly readers: Set<ViewReader>; version: unknown }>();

  constructor(readonly view: View & { readonly wishes: { revision: number } }) {}

  /** The view for one reader, which is woken when a value that it has read changes. */
  viewFor(reader: ViewReader, changed?: View["changed"]): View {
    const watch = (name: string) => ({
      readers: new Set<ViewReader>(),
      version: versionOf(this.view[name as Name]),
    });
    return new Proxy(this.view, {
      get: (view, name: Name) => {
        if (name === "changed") return changed;
        if (name !== "now") this.#watched.getOrInsertComputed(name, watch).readers.add(reader);
        return view[name];
      },
    });
  }

  /** A part that needed the Services only once must not decide for each of them ever after. */
  forgetFrequent(reader: ViewReader): void {
    for (const name of frequent) this.#watched.get(name)?.readers.delete(reader);
  }

  /** Wakes the readers of those values that have changed. A part that has just decided knows its own changes. */
  find(names: Iterable<string> = this.#watched.keys(), decided?: RunningPart): void {
    for (const name of names as Iterable<Name>) {
      const watched = this.#watched.get(name);
      const version = watched && versionOf(this.view[name]);
      if (!watched || version === watched.version) continue;
      watched.version = version;
      for (const reader of watched.readers) if (reader !== decided) reader.wake(name);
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
  #applied: unknown;
  /** The names of its results. */
  #published: readonly Name[] = [];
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
    this.#applied = this.changes.view.applied.get(this.part);
    this.changes.forgetFrequent(this);
    yield* this.part.decide?.(this.#noting) ?? [];
    this.changes.find(this.#published, this);
    this.publish();
  }

  wake(name: Name): void {
    // A part reads only the result of its own share.
    if (name === "applied" && this.changes.view.applied.get(this.part) === this.#applied) return;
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

  /** Puts its results into the view, and wakes their readers. */
  publish(): void {
    if (!this.#hasRun) return;
    this.#hasRun = false;
    this.#mayHaveNews = true;
    const { part } = this;
    const { view } = this.changes;
    const results: Partial<View> = part.results?.() ?? {};
    this.#published = Object.keys(results) as Name[];
    for (const name of this.#published)
      if (!isEqual(view[name], results[name])) Reflect.set(view, name, results[name]);
    const { kernel, reads, gateways, delaysStartMs } = part;
    const wishes = { kernel, reads, gateways, delaysStartMs };
    const areWishesNew = kernel !== this.#wishes.kernel || !isEqual(wishes, this.#wishes);
    if (areWishesNew) view.wishes.revision++;
    this.#wishes = wishes;
    this.#deadline = part.nextDeadline?.() ?? Infinity;
    this.changes.find(areWishesNew ? [...this.#published, "wishes"] : this.#published);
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
