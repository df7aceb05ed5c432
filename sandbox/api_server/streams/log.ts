import type { WallMs } from "#core/time/mod.ts";
import { StatusError } from "../status_error.ts";
import type { ContainerLog, LogLine } from "./runtime.ts";

/**
 * The output of `kubectl logs`: the last lines first, then only those that are recent enough (kubelet's
 * ReadLogs), then new lines if the log is followed. The reader pulls, so a slow one queues nothing.
 */
export async function* logText(
  log: ContainerLog,
  options: LogOptions,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const { tailLines, limitBytes = Number.POSITIVE_INFINITY, follow } = options;
  // Subscribed before the first line is sent, so that none is missed.
  const later = follow ? log.follow(signal) : [];
  const last =
    tailLines === undefined
      ? log.lines
      : log.lines.slice(log.lines.length - Math.min(tailLines, log.lines.length));
  let left = limitBytes;
  for (const source of [last, later]) {
    for await (const line of source) {
      const text = lineText(line, options);
      if (text === undefined) continue;
      yield text.subarray(0, left);
      left -= text.length;
      if (left <= 0 || signal.aborted) return;
    }
  }
}

/** Undefined for a line that is too old. */
function lineText(
  { at, text, isPartial }: LogLine,
  { sinceMs, timestamps }: LogOptions,
): Uint8Array | undefined {
  if (sinceMs !== undefined && Date.parse(at) < sinceMs) return undefined;
  return Buffer.concat([Buffer.from(timestamps ? `${at} ` : ""), text, Buffer.from(isPartial ? "" : "\n")]);
}

/** The query of `pods/log` (core/v1 PodLogOptions). */
export interface LogOptions {
  readonly container: string;
  readonly follow: boolean;
  readonly previous: boolean;
  readonly timestamps: boolean;
  readonly tailLines: number | undefined;
  readonly limitBytes: number | undefined;
  /** Milliseconds since the epoch. */
  readonly sinceMs: WallMs | undefined;
}

/** Checked as in core/validation (ValidatePodLogOptions). */
export function logOptions(query: URLSearchParams, nowMs: WallMs): LogOptions {
  const tailLines = whole(query, "tailLines", 0);
  const limitBytes = whole(query, "limitBytes", 1);
  const sinceSeconds = whole(query, "sinceSeconds", 1);
  const sinceTime = query.get("sinceTime");
  if (sinceSeconds !== undefined && sinceTime !== null) {
    throw refused("", "Forbidden: at most one of `sinceTime` or `sinceSeconds` may be specified");
  }
  const timeMs = sinceTime === null ? undefined : Date.parse(sinceTime);
  if (Number.isNaN(timeMs)) throw refused("sinceTime", `Invalid value: ${JSON.stringify(sinceTime)}`);
  return {
    container: query.get("container") ?? "",
    follow: isTrue(query.get("follow")),
    previous: isTrue(query.get("previous")),
    timestamps: isTrue(query.get("timestamps")),
    tailLines,
    limitBytes,
    sinceMs: sinceSeconds === undefined ? timeMs : nowMs - sinceSeconds * 1_000,
  };
}

/** As the API server's query conversion reads a boolean: anything but "0" and "false" is true. */
export function isTrue(value: string | null): boolean {
  return value !== null && value !== "0" && value.toLowerCase() !== "false";
}

function whole(query: URLSearchParams, name: string, least: number): number | undefined {
  const text = query.get(name);
  if (text === null || text === "") return undefined;
  const number = Number(text);
  if (/^-?\d{1,15}$/.test(text) && number >= least) return number;
  const allowed = least === 0 ? "must be greater than or equal to 0" : "must be greater than 0";
  throw refused(name, `Invalid value: ${text}: ${allowed}`);
}

function refused(field: string, what: string): StatusError {
  return new StatusError(
    422,
    "Invalid",
    `PodLogOptions "" is invalid: ${field === "" ? "" : `${field}: `}${what}`,
  );
}
