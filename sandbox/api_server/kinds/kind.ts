import type { FieldError, NameRule } from "#k8s/built_in/mod.ts";
import type { KubeObject } from "../object.ts";
import type { Schema } from "../schema/mod.ts";
import type { SelectableFields } from "../selectors/mod.ts";
import type { Column } from "../table/mod.ts";

/**
 * The behaviour of a kind beyond storage, like a real server's `rest.RESTCreateStrategy`. Drafts can be
 * changed; `before` cannot. All functions run in one turn with the write that follows, so a free address or
 * port stays free.
 */
export interface Strategy {
  /** Defaults that depend on other fields. */
  complete?(draft: KubeObject): void;
  /** Fields that the server owns. */
  prepareForCreate?(draft: KubeObject, timestamp: string): void;
  prepareForUpdate?(draft: KubeObject, before: KubeObject): void;
  /** For every draft, new or changed. */
  validate?(draft: KubeObject): FieldError[];
  validateUpdate?(draft: KubeObject, before: KubeObject): FieldError[];
  validateStatus?(draft: KubeObject, before: KubeObject): FieldError[];
  /** Runs last: allocates addresses and ports, or returns why it cannot. */
  allocate?(draft: KubeObject, before: KubeObject | undefined): FieldError[];
  /** Seconds that a deleted object stays, for its node to end it; `requested` comes from the request. */
  gracePeriodSeconds?(object: KubeObject, requested: number | undefined): number;
  /** Why the object cannot be deleted, if so. */
  refuseDelete?(object: KubeObject): string | undefined;
}

/** The fields behind the `scale` subresource, by their names from the object's root. */
export interface ScalePaths {
  readonly specReplicas: readonly string[];
  readonly statusReplicas: readonly string[];
  /** Text or LabelSelector. */
  readonly selector?: readonly string[] | undefined;
}

/** One kind in one version, as a URL addresses it. */
export interface Kind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly plural: string;
  readonly singular: string;
  readonly listKind: string;
  readonly namespaced: boolean;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  /** Where the objects are stored; several versions and groups can share one collection. */
  readonly collection: string;
  /** `apiVersion` of the form in which objects are stored. */
  readonly storedApiVersion: string;
  readonly isCustom: boolean;
  readonly schema: Schema;
  readonly columns: readonly Column[];
  readonly selectableFields: SelectableFields;
  readonly nameRule: NameRule;
  readonly hasStatus: boolean;
  /** Whether `metadata.generation` counts changes of the spec. */
  readonly hasGeneration: boolean;
  readonly scale?: ScalePaths | undefined;
  readonly strategy: Strategy;
  /** A warning for every client that uses this version. */
  readonly deprecation?: string | undefined;
  /** Converts between the stored form and this version's, if they differ by more than `apiVersion`. */
  readonly conversion?: {
    fromStored(object: KubeObject): KubeObject;
    toStored(object: KubeObject): KubeObject;
  };
}

/** `v1`, `metallb.io/v1beta1`. */
export function apiVersionOf({ group, version }: { group: string; version: string }): string {
  return group === "" ? version : `${group}/${version}`;
}

/** The served kinds: the built-in ones and those of CustomResourceDefinitions. */
export class Registry {
  readonly #kinds = new Map<string, Kind>();
  #generation = 0;

  /** Grows with every change, so that cached documents can be renewed. */
  get generation(): number {
    return this.#generation;
  }

  find(group: string, version: string, plural: string): Kind | undefined {
    return this.#kinds.get(`${group}/${version}/${plural}`);
  }

  all(): IterableIterator<Kind> {
    return this.#kinds.values();
  }

  /** Serves exactly these kinds from the collection, and replaces the earlier ones. */
  replace(collection: string, kinds: readonly Kind[]): void {
    for (const [key, kind] of this.#kinds) if (kind.collection === collection) this.#kinds.delete(key);
    this.add(kinds);
  }

  add(kinds: readonly Kind[]): void {
    for (const kind of kinds) this.#kinds.set(`${kind.group}/${kind.version}/${kind.plural}`, kind);
    this.#generation++;
  }
}

/** v2 before v1 before v1beta2 before v1beta1 before v1alpha1 before anything else (apimachinery pkg/version). */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [rank(a), rank(b)];
  for (const [index, value] of left.entries()) {
    const other = right[index] ?? 0;
    if (value !== other) return other - value;
  }
  return a < b ? -1 : a > b ? 1 : 0;
}

function rank(version: string): number[] {
  const [, major, stage, minor] = /^v(\d+)(?:(alpha|beta)(\d+))?$/.exec(version) ?? [];
  if (major === undefined) return [0, 0, 0];
  return [stage === undefined ? 3 : stage === "beta" ? 2 : 1, Number(major), Number(minor ?? 0)];
}
