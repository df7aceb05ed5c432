import { apiVersionOf, type Kind } from "../kinds/mod.ts";
import type { KubeObject } from "../object.ts";
import {
  type ApiContext,
  deleteObject,
  finalizersOf,
  foregroundFinalizer,
  orphanFinalizer,
  updateObject,
} from "../operations/mod.ts";
import type { Change, Collection, Stored } from "../store/mod.ts";

interface Place {
  readonly collection: Collection;
  readonly namespace: string;
  readonly name: string;
}

type OwnerReference = NonNullable<KubeObject["metadata"]["ownerReferences"]>[number] & {
  readonly blockOwnerDeletion?: boolean;
};

/**
 * Deletes objects whose owners are gone (kubernetes.io "Garbage Collection"). Background: dependents are
 * deleted after the owner. Foreground: the owner waits for the dependents that block it. Orphan: the
 * dependents lose the reference, then the owner is deleted.
 */
export function runGarbageCollector(context: ApiContext): void {
  new GarbageCollector(context).start();
}

class GarbageCollector {
  readonly #context: ApiContext;
  /** By the uid of an owner, the objects that refer to it. */
  readonly #dependents = new Map<string, Map<string, Place>>();
  /** Every object by its uid. */
  readonly #living = new Map<string, Place>();

  constructor(context: ApiContext) {
    this.#context = context;
  }

  /** Continues deletions that an earlier run left unfinished between an owner and its dependents. */
  start(): void {
    const { store } = this.#context;
    const found = [...store.collections()].flatMap((collection) =>
      collection.list().map((stored) => ({ stored, place: placeOf(collection, stored) })),
    );
    for (const { stored, place } of found) {
      const { uid, ownerReferences } = stored.object.metadata;
      if (uid !== undefined) this.#living.set(uid, place);
      if (ownerReferences !== undefined) this.#track(place, { type: "ADDED", after: stored });
    }
    for (const { stored, place } of found) {
      if (storedAt(place)?.object !== stored.object) continue;
      if (stored.object.metadata.deletionTimestamp !== undefined) this.#advance(place);
      this.#removeOrphan(place, stored.object);
    }
    store.onChange((collection, change) => this.#changed(placeOf(collection, change.after), change));
  }

  #changed(place: Place, change: Change): void {
    const { before, after, type } = change;
    const { uid, deletionTimestamp, ownerReferences } = after.object.metadata;
    if (ownerReferences !== undefined || before?.object.metadata.ownerReferences !== undefined)
      this.#track(place, change);
    if (uid === undefined) return;
    if (type === "DELETED") {
      this.#ownerGone(uid);
      return;
    }
    this.#living.set(uid, place);
    if (deletionTimestamp !== undefined) this.#advance(place);
    if (type === "ADDED") this.#removeOrphan(place, after.object);
  }

  #ownerGone(uid: string): void {
    this.#living.delete(uid);
    for (const { place, object } of this.#dependentsOf(uid)) {
      if (referencesOf(object).some((each) => this.#living.has(each.uid))) this.#forget(place, uid);
      else this.#remove(place);
    }
  }

  /** Updates {@link #dependents}; an owner that waits for a dependent may be free now. */
  #track(place: Place, { before, after, type }: Pick<Change, "before" | "after" | "type">): void {
    const key = `${place.collection.id}/${place.namespace}/${place.name}`;
    const now = type === "DELETED" ? [] : referencesOf(after.object).map((each) => each.uid);
    for (const uid of before ? referencesOf(before.object).map((each) => each.uid) : []) {
      if (now.includes(uid)) continue;
      this.#dependents.get(uid)?.delete(key);
      if (this.#dependents.get(uid)?.size === 0) this.#dependents.delete(uid);
      const owner = this.#living.get(uid);
      if (owner !== undefined) this.#advance(owner);
    }
    for (const uid of now) {
      const places = this.#dependents.get(uid) ?? new Map<string, Place>();
      this.#dependents.set(uid, places.set(key, place));
    }
  }

  /** Continues the deletion of an owner that waits for its dependents. */
  #advance(place: Place): void {
    const owner = storedAt(place)?.object;
    const uid = owner?.metadata.uid;
    if (owner?.metadata.deletionTimestamp === undefined || uid === undefined) return;
    if (finalizersOf(owner).includes(orphanFinalizer)) {
      for (const dependent of this.#dependentsOf(uid)) this.#forget(dependent.place, uid);
      this.#release(place, orphanFinalizer);
    } else if (finalizersOf(owner).includes(foregroundFinalizer)) {
      for (const { place, object } of this.#dependentsOf(uid)) {
        if (object.metadata.deletionTimestamp === undefined) this.#remove(place, "Foreground");
      }
      const isBlocked = this.#dependentsOf(uid).some(({ object }) =>
        referencesOf(object).some((each) => each.uid === uid && each.blockOwnerDeletion === true),
      );
      if (!isBlocked && storedAt(place) !== undefined) this.#release(place, foregroundFinalizer);
    }
  }

  /** An object that was created after its owner was deleted. */
  #removeOrphan(place: Place, object: KubeObject): void {
    const references = referencesOf(object);
    const isOrphan = references.length > 0 && !references.some((each) => this.#living.has(each.uid));
    if (isOrphan && storedAt(place) !== undefined) this.#remove(place);
  }

  #dependentsOf(uid: string): { place: Place; object: KubeObject }[] {
    return [...(this.#dependents.get(uid)?.values() ?? [])].flatMap((place) => {
      const object = storedAt(place)?.object;
      return object && referencesOf(object).some((each) => each.uid === uid) ? [{ place, object }] : [];
    });
  }

  #forget(place: Place, uid: string): void {
    this.#edit(place, (metadata) => {
      const rest = (metadata.ownerReferences ?? []).filter((each) => each.uid !== uid);
      if (rest.length > 0) metadata.ownerReferences = rest;
      else delete metadata.ownerReferences;
    });
  }

  #release(place: Place, finalizer: string): void {
    this.#edit(place, (metadata) => {
      metadata.finalizers = (metadata.finalizers as string[]).filter((each) => each !== finalizer);
    });
  }

  #remove({ collection, namespace, name }: Place, propagationPolicy?: "Foreground"): void {
    const kind = this.#kindOf(collection);
    if (kind !== undefined) deleteObject(this.#context, kind, namespace, name, { propagationPolicy });
  }

  #edit({ collection, namespace, name }: Place, change: (metadata: KubeObject["metadata"]) => void): void {
    const kind = this.#kindOf(collection);
    if (kind === undefined) return;
    const edited = (current: KubeObject) => {
      change(current.metadata);
      return current;
    };
    updateObject(this.#context, kind, { namespace, name }, edited, {});
  }

  /** In the stored version if it is served, which needs no conversion. */
  #kindOf(collection: Collection): Kind | undefined {
    const kinds = [...this.#context.registry.all()].filter((kind) => kind.collection === collection.id);
    return kinds.find((kind) => apiVersionOf(kind) === kind.storedApiVersion) ?? kinds[0];
  }
}

function placeOf(collection: Collection, { namespace, name }: Stored): Place {
  return { collection, namespace, name };
}

function storedAt({ collection, namespace, name }: Place): Stored | undefined {
  return collection.get(namespace, name);
}

function referencesOf({ metadata }: KubeObject): OwnerReference[] {
  return metadata.ownerReferences ?? [];
}
