import type { V1Status } from "@kubernetes/client-node";
import { KubeError, type KubeObject, withoutManagedFields } from "./types.ts";

export interface WatchEvent {
  type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
  object: KubeObject;
  /** Taken out of the object. They tell who made this change. */
  managedFields?: unknown;
}

/** The server sent something that is not an event. The stream cannot be trusted any more, so a new list is needed. */
export class BrokenWatchError extends Error {
  override readonly name = "BrokenWatchError";
}

const lineMaxBytes = 16 * 1024 * 1024;
const newline = 0x0a;
const openingBrace = 0x7b;

/**
 * The events of one watch response: JSON objects, one per line. A line that does not parse, or a stream that ends
 * inside a line, is an error and never skipped: after a lost event the local copy would be wrong. Empty lines are
 * allowed.
 */
export class WatchDecoder {
  /** The start of a line that a later chunk completes. */
  #pieces: Buffer[] = [];
  #piecesBytes = 0;

  /** The events that this chunk completes. */
  *read(chunk: Uint8Array): Generator<WatchEvent> {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    let start = 0;
    for (let end = bytes.indexOf(newline); end >= 0; end = bytes.indexOf(newline, start)) {
      const line = this.#completed(bytes.subarray(start, end));
      start = end + 1;
      if (!isBlank(line)) yield parseLine(line);
    }
    if (start < bytes.length) this.#pieces.push(Buffer.from(bytes.subarray(start)));
    this.#piecesBytes += bytes.length - start;
    if (this.#piecesBytes > lineMaxBytes)
      throw new BrokenWatchError(`Cannot read the watch: a line is longer than ${lineMaxBytes} bytes`);
  }

  /** The response has ended. */
  end(): void {
    const rest = Buffer.concat(this.#pieces);
    if (!isBlank(rest)) throw new Error(`The watch ended inside a line: "${excerpt(rest)}"`);
  }

  #completed(end: Buffer): Buffer {
    if (this.#piecesBytes === 0) return end;
    const line = Buffer.concat([...this.#pieces, end]);
    this.#pieces = [];
    this.#piecesBytes = 0;
    return line;
  }
}

function isBlank(line: Buffer): boolean {
  return line[0] !== openingBrace && line.toString().trim() === "";
}

function parseLine(line: Buffer): WatchEvent {
  let event: { type?: unknown; object?: { metadata?: unknown } | null } | null;
  try {
    event = JSON.parse(line.toString());
  } catch (cause) {
    throw new BrokenWatchError(`Cannot parse a line of the watch: "${excerpt(line)}"`, { cause });
  }
  const { type, object } = event ?? {};
  if (type === "ERROR") throw toKubeError(object);
  const isKnown = type === "ADDED" || type === "MODIFIED" || type === "DELETED" || type === "BOOKMARK";
  if (!isKnown || typeof object?.metadata !== "object" || object.metadata === null) {
    throw new BrokenWatchError(
      `A line of the watch is not an event of a known type with an object: "${excerpt(line)}"`,
    );
  }
  const { managedFields } = (object as KubeObject).metadata;
  return { type, object: withoutManagedFields(object as KubeObject), managedFields };
}

/** An ERROR event contains a Status object. */
function toKubeError(object: unknown): KubeError {
  const status = (object ?? {}) as V1Status;
  return new KubeError(
    typeof status.code === "number" ? status.code : 500,
    typeof status.reason === "string" ? status.reason : "",
    typeof status.message === "string" ? status.message : "the watch reported an error without a message",
  );
}

function excerpt(bytes: Buffer): string {
  const line = bytes.toString();
  return line.length > 120 ? `${line.slice(0, 120)}…` : line;
}
