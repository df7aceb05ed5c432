import { annotationsBytesMax } from "#core/schema/mod.ts";
import { commonAnnotations } from "./annotations/table.ts";
import { listOfKind } from "./kinds.ts";
import { origins } from "./origins.ts";
import { readStored, textsOf } from "./stored_json.ts";
import type { Config, Resource } from "./types.ts";

/**
 * The leading controller writes this annotation on an object whose last change it rejected, and removes it when the
 * object is accepted. It tells all other processes which of two conflicting objects is in force, and in which version.
 */
export const rejectedAnnotation = commonAnnotations.rejectedChange.name;

export interface RejectedMark {
  /** The rejected `metadata.generation`; a later one is a new change. */
  readonly generation: number;
  /** Whether an earlier version stays in force. */
  readonly hasEarlier: boolean;
  /** That version, if the mark has it. */
  readonly inForce?: Resource;
}

export function readMark({ kind, metadata }: Resource): RejectedMark | undefined {
  const { generation, inForce } = readStored(metadata.annotations?.[rejectedAnnotation]) ?? {};
  if (typeof generation !== "number") return undefined;
  if (typeof inForce !== "object" || inForce === null) return { generation, hasEarlier: inForce === true };
  const { spec, labels, annotations } = inForce as Readonly<Record<string, unknown>>;
  return {
    generation,
    hasEarlier: true,
    inForce: {
      kind,
      metadata: { name: metadata.name, labels: textsOf(labels), annotations: textsOf(annotations) },
      spec,
    },
  };
}

/**
 * The annotation's value for an object whose change was rejected, with its version in `config`. A password is not
 * copied: it stays only in its own field, and the mark says `inForce: true`.
 */
export function formatMark({ kind, metadata }: Resource, config: Config): string {
  const generation = metadata.generation ?? 0;
  const list = listOfKind[kind];
  const values: readonly { name: string }[] = list && list in config ? config[list as keyof Config] : [];
  const value = values.find(({ name }) => name === metadata.name);
  const origin = value && origins.get(value);
  const spec = { ...(origin?.spec as object | undefined) };
  if (!value || !origin) return JSON.stringify({ generation });
  const short = JSON.stringify({ generation, inForce: true });
  if ("password" in spec) return short;
  // The alias itself may be missing now, so the resolved communities are stored.
  if ("communities" in value) Object.assign(spec, { communities: value.communities });
  const { labels = {}, annotations } = origin.metadata;
  const text = JSON.stringify({
    generation,
    inForce: { labels, annotations: ownAnnotations(annotations), spec },
  });
  // If there is no room beside the other annotations, the version is left out.
  const others = { ...metadata.annotations, [rejectedAnnotation]: text };
  return annotationBytes(others) > annotationsBytesMax ? short : text;
}

/** The object with this mark, or without one. */
export function withMark<T extends Resource>(resource: T, mark: string | null): T {
  const { [rejectedAnnotation]: stored = null, ...others } = resource.metadata.annotations ?? {};
  if (stored === mark) return resource;
  const annotations = mark === null ? others : { ...others, [rejectedAnnotation]: mark };
  return { ...resource, metadata: { ...resource.metadata, annotations } };
}

function annotationBytes(annotations: Readonly<Record<string, string>>): number {
  const encoder = new TextEncoder();
  return Object.entries(annotations).reduce((sum, entry) => sum + encoder.encode(entry.join("")).length, 0);
}

/** Annotations that this product uses. */
function ownAnnotations(annotations: Readonly<Record<string, string>> = {}): Record<string, string> {
  const own = Object.entries(annotations).filter(
    ([name]) => name.startsWith("metallb.io/") && name !== rejectedAnnotation,
  );
  return Object.fromEntries(own);
}
