import type { objectKinds } from "#core/problem/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type {
  Effects,
  NodeEvent,
  NodeOutcome,
  Owner,
  SafeModeOutcome,
  TriedService,
} from "#core/report/mod.ts";

/** The kinds that the console can write. Those of metallb.io are in the product's namespace. */
export type WritableKind = (typeof objectKinds)[number];

export interface ObjectName {
  kind: WritableKind;
  /** For Services only. */
  namespace?: string;
  name: string;
}

/** A change that a user wants to write. Texts are YAML or JSON, as for `kubectl apply`. */
export type Change =
  | { what: "create"; kind: WritableKind; text: string }
  | ({ what: "replace"; text: string } & OfStored)
  /** A JSON merge patch (RFC 7386): null removes a field, and a list is replaced as a whole. */
  | ({ what: "patch"; patch: Record<string, unknown> } & OfStored)
  | ({ what: "delete" } & OfStored);

interface OfStored {
  target: ObjectName;
  /**
   * The version that the user saw; absent: the stored one. Only the fields that differ from it are written. It is a
   * conflict if others have changed one of these since, or any field of an object that is to be deleted.
   */
  opened?: string;
}

/** Sets annotations, and removes those that are null. */
export function annotate(target: ObjectName, annotations: Record<string, string | null>): Change {
  return { what: "patch", target, patch: { metadata: { annotations } } };
}

export const writeVerbs = ["create", "patch", "delete"] as const;
export type WriteVerb = (typeof writeVerbs)[number];

/**
 * What a right is about. `pods/proxy` is that of the speakers, through which the network is asked, and the ConfigMap is the one
 * that turns on safe mode.
 */
export interface Subject {
  kind: WritableKind | "pods/proxy" | "ConfigMap";
  namespace?: string;
  name?: string;
}

/** Where rights hold: in the whole cluster, in the product's namespace, or in another one. */
export type RightsScope = "cluster" | "configuration" | { namespace: string };

export interface Grant {
  kind: Subject["kind"];
  verbs: WriteVerb[];
  /** Empty: every object. */
  names: string[];
}

export interface StoredObject {
  target: ObjectName;
  /** YAML without the fields that the API server adds. Passwords are hidden. */
  text: string;
  annotations?: Record<string, string>;
  /** For {@link Change}. */
  opened: string;
  owner?: Owner;
}

export interface Preview {
  target: ObjectName;
  /** The object as the API server would store it, in YAML; empty after a deletion. */
  text: string;
  lines: { text: string; is: "same" | "added" | "removed" }[];
  /** Warnings of the API server and of the webhooks; as text only if we have no reason for them. */
  warnings: (FieldNote | string)[];
  effects: Effects;
  /** The API server would store the change, but the object would be rejected, or the Service would not get what it asks for. */
  isIneffective?: boolean;
  /** Tells whether a later preview has other effects: see `isSameOutcome`. */
  outcome: string;
  owner?: Owner;
  /** The change to apply: it refers to the previewed version. */
  change: Change;
}

export interface SafeModePreview extends SafeModeOutcome, Pick<Preview, "outcome" | "owner"> {
  /** Whether safe mode would be on afterwards. */
  isOn: boolean;
}

/** Why nothing was done, with the API server's message, which names the missing right or the wrong field. */
export interface Refusal {
  code: "unauthenticated" | "forbidden" | "missing" | "conflict" | "invalid" | "away";
  message: string;
  /** The same in our own words, if we have them. */
  faults?: FieldNote[];
  conflicts?: Conflict[];
  /** With conflicts: against this version the same change replaces what the others wrote into these fields. */
  opened?: string;
}

export interface FieldNote {
  /** Such as `spec.addresses[1]`; empty: the whole object. */
  path: string;
  why: Reason;
}

/** A field that somebody else has changed. */
export interface Conflict {
  path: string;
  /** As it is stored now; absent: removed. */
  value?: unknown;
  /** The program that wrote it, from `metadata.managedFields`. */
  manager?: string;
}

/** A field's path as issues write it. */
export function pathOf(keys: readonly string[]): string {
  return keys.join(".").replace(/^(metadata\.(?:labels|annotations))\.(.+)$/, '$1["$2"]');
}

export type Outcome<T> = { ok: true; value: T } | { ok: false; refusal: Refusal };

/** Writes with the user's token, never with the controller's own rights. */
export interface ActionPort {
  /** All objects of the configuration, accepted or rejected, from memory. */
  objects(): ObjectName[];
  /** The pools that could give the Service an address now. */
  poolsFor(namespace: string, name: string): string[];
  /** What would happen to the Services if the node failed now, or was drained. */
  whatIf(node: string, event: NodeEvent): Promise<NodeOutcome>;
  /**
   * Predicts what a Service manifest would get, and writes nothing. It assumes Pods on `podNodes`, or on every node if that
   * is empty.
   */
  tryService(text: string, podNodes: readonly string[]): Promise<Outcome<TriedService>>;
  /** What the user may write there; undefined if an authorizer of the cluster cannot list its rules. */
  grants(token: string, scope: RightsScope): Promise<Outcome<Grant[] | undefined>>;
  /** Reads an object from the API server with the user's token, in the form that the editor shows. */
  read(token: string, target: ObjectName): Promise<Outcome<StoredObject>>;
  /** Returns the diff, the warnings and the predicted effects of a change. It sends a dry run, which stores nothing. */
  preview(token: string, change: Change): Promise<Outcome<Preview>>;
  /** Returns the object's name if it is already stored as the change would leave it, or already deleted. */
  inEffect(token: string, change: Change): Promise<ObjectName | undefined>;
  /** Stores a change. `sending` is called right before each write, so it is not called if a conflict is found before that. */
  apply(token: string, change: Change, sending?: (target: ObjectName) => void): Promise<Outcome<ObjectName>>;
  /** Returns the predicted effects of entering or leaving safe mode. It sends a dry run, which stores nothing. */
  previewSafeMode(token: string, isOn: boolean): Promise<Outcome<SafeModePreview>>;
  /** Creates or deletes the ConfigMap that turns on safe mode. */
  setSafeMode(token: string, isOn: boolean): Promise<Outcome<void>>;
}
