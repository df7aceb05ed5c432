import type { Informer, ServiceL2StatusView } from "#k8s/mod.ts";

type Listener = (service: string, node: string | undefined) => void;

/**
 * Tracks the incumbent of each Service: the node that announced it last, according to the ServiceL2Status objects of
 * all nodes.
 */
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

  /** Calls the listener at once for each known Service and its incumbent, and again after each change. */
  onChange(listener: Listener): void {
    this.#listeners.push(listener);
    for (const [service, objects] of this.#byService) listener(service, incumbentOf(objects));
  }

  objectsOf(service: string): readonly View[] {
    const found = this.#byService.get(service);
    return found === undefined ? [] : Array.isArray(found) ? found : [found];
  }

  #change(service: string, before: View | undefined, after: View | undefined): void {
    const previous = this.#byService.get(service);
    const current = replaced(previous, (after ?? before)?.name, after);
    if (current === undefined) this.#byService.delete(service);
    else this.#byService.set(service, current);
    const incumbent = incumbentOf(current);
    if (incumbent !== incumbentOf(previous))
      for (const listener of this.#listeners) listener(service, incumbent);
  }
}

function replaced<View extends ServiceL2StatusView>(
  objects: View | View[] | undefined,
  name: string | undefined,
  after: View | undefined,
): View | View[] | undefined {
  if (objects === undefined || (!Array.isArray(objects) && objects.name === name)) return after;
  const all = (Array.isArray(objects) ? objects : [objects]).filter((other) => other.name !== name);
  if (after) all.push(after);
  return all.length > 1 ? all : all[0];
}

/** While the objects of both the new and the old announcer exist, the new one counts: it was created last. */
function incumbentOf(objects: ServiceL2StatusView | ServiceL2StatusView[] | undefined): string | undefined {
  if (!Array.isArray(objects)) return objects?.isStuck ? undefined : objects?.node;
  return objects
    .filter(({ isStuck }) => !isStuck)
    .toSorted((a, b) => b.createdAt - a.createdAt || (a.name < b.name ? 1 : -1))[0]?.node;
}
