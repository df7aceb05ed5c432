import type { Informer, ServiceL2StatusView } from "#k8s/mod.ts";

type Listener = (service: string, node: string | undefined) => void;

/** The last announcer of each Service, from the ServiceL2Status objects of all nodes. */
export class Incumbents<View extends ServiceL2StatusView> {
  /** Most Services have one object, so there is a list only for several. */
  readonly #byService = new Map<string, View | View[]>();
  readonly #listeners: Listener[] = [];

  constructor(informer: Pick<Informer<View>, "subscribe">) {
    informer.subscribe({
      changed: (after, before) => {
        if (before && before.service !== after.service) this.#change(before.service, before, undefined);
        this.#change(after.service, before, after);
      },
      removed: (before) => this.#change(before.service, before, undefined),
    });
  }

  /** Undefined if no object names it. */
  of(service: string): string | undefined {
    return incumbentOf(this.objectsOf(service));
  }

  services(): IterableIterator<string> {
    return this.#byService.keys();
  }

  /** Calls back with the Service and its last announcer after a change. */
  onChange(listener: Listener): void {
    this.#listeners.push(listener);
  }

  objectsOf(service: string): readonly View[] {
    const found = this.#byService.get(service);
    return found === undefined ? [] : Array.isArray(found) ? found : [found];
  }

  #change(service: string, before: View | undefined, after: View | undefined): void {
    const incumbent = this.of(service);
    const others = this.objectsOf(service).filter(({ name }) => name !== (after ?? before)?.name);
    const objects = after ? [...others, after] : others;
    const [first] = objects;
    if (first === undefined) this.#byService.delete(service);
    else this.#byService.set(service, objects.length === 1 ? first : objects);
    const now = this.of(service);
    if (now !== incumbent) for (const listener of this.#listeners) listener(service, now);
  }
}

/** While the objects of both the new and the old announcer exist, the new one counts: it was created last. */
function incumbentOf(objects: readonly ServiceL2StatusView[]): string | undefined {
  if (objects.length < 2) return objects[0]?.isStuck ? undefined : objects[0]?.node;
  return objects
    .filter(({ isStuck }) => !isStuck)
    .toSorted((a, b) => b.createdAt - a.createdAt || (a.name < b.name ? 1 : -1))[0]?.node;
}
