import { KubeError, type KubeObject } from "./types.ts";

export interface WatchEvent {
  type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
  object: KubeObject;
}

/** The server sent something that is not an event. The stream cannot be trusted any more, so a new list is needed. */
export class BrokenWatchError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "BrokenWatchError";
  }
}

const lineMaxChars = 16 * 1024 * 1024;

/**
 * The events of one watch response: JSON objects, one per line. A line that does not parse, or a stream that ends
 * inside a line, is an error and never skipped: after a lost event the local copy would be wrong. Empty lines are
 * allowed.
 */
export async function* watchEvents(
  body: AsyncIterable<Uint8Array>,
  onChunk: () => void = () => {},
): AsyncGenerator<WatchEvent> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of body) {
    onChunk();
    rest += decoder.decode(chunk, { stream: true });
    let start = 0;
    for (let end = rest.indexOf("\n"); end >= 0; end = rest.indexOf("\n", start)) {
      const line = rest.slice(start, end);
      start = end + 1;
      if (line.trim() !== "") yield parseLine(line);
    }
    rest = rest.slice(start);
    if (rest.length > lineMaxChars) {
      throw new BrokenWatchError(`Cannot read the watch: a line is longer than ${lineMaxChars} characters`);
    }
  }
  rest += decoder.decode();
  if (rest.trim() !== "") throw new Error(`The watch ended inside a line: "${excerpt(rest)}"`);
}

function parseLine(line: string): WatchEvent {
  let event: { type?: unknown; object?: { metadata?: unknown } | null } | null;
  try {
    event = JSON.parse(line);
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
  return { type, object: object as KubeObject };
}

/** An ERROR event contains a Status object. */
function toKubeError(object: unknown): KubeError {
  const status = (object ?? {}) as { code?: unknown; reason?: unknown; message?: unknown };
  return new KubeError(
    typeof status.code === "number" ? status.code : 500,
    typeof status.reason === "string" ? status.reason : "",
    typeof status.message === "string" ? status.message : "the watch reported an error without a message",
  );
}

function excerpt(line: string): string {
  return line.length > 120 ? `${line.slice(0, 120)}…` : line;
}
