import { systemClock, type TimeSource } from "#clock/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

/** MetalLB's `--log-level` values, from most to least. */
export const logLevels = ["all", "debug", "info", "warn", "error", "none"] as const;
export type LogLevel = (typeof logLevels)[number];
type MessageLevel = "debug" | "info" | "warn" | "error";

export type LogFields = Readonly<Record<string, unknown>>;

export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** Returns a logger that adds these fields to every line. */
  with(fields: LogFields): Logger;
}

export interface LogOptions {
  level: LogLevel;
  /** Written as `caller`. */
  component: string;
  /** Writes one line, newline included; standard output if absent. */
  write?: (line: string) => void;
  clock?: Pick<TimeSource, "now">;
}

/**
 * Writes one JSON object per line, with MetalLB's keys: `ts` (RFC 3339), `level`, `caller`, `msg`, then the fields. A
 * field that is an Error is written as its message and causes, a bigint as decimal text.
 */
export function createLogger(options: LogOptions): Logger {
  const write = options.write ?? writeSoon;
  const clock = options.clock ?? systemClock;
  const threshold = logLevels.indexOf(options.level);

  function logger(bound: LogFields): Logger {
    const log = (level: MessageLevel) => (message: string, fields?: LogFields) => {
      if (logLevels.indexOf(level) < threshold) return;
      const ts = timeText(clock.now());
      const line = { ts, level, caller: options.component, msg: message, ...bound, ...fields };
      // With a replacer it takes several times as long.
      write(`${JSON.stringify(line, Object.values(line).every(isSimple) ? undefined : plain)}\n`);
      if (level === "warn" || level === "error") flush();
    };
    return {
      debug: log("debug"),
      info: log("info"),
      warn: log("warn"),
      error: log("error"),
      with: (fields) => logger({ ...bound, ...fields }),
    };
  }
  return logger({});
}

let lastSecond = { startMs: Number.NaN, text: "" };

/** RFC 3339 with milliseconds. */
function timeText(epochMs: WallMs): string {
  const ms = Math.floor(epochMs) % 1_000;
  const startMs = Math.floor(epochMs) - ms;
  if (startMs !== lastSecond.startMs)
    lastSecond = { startMs, text: new Date(startMs).toISOString().slice(0, -"000Z".length) };
  return `${lastSecond.text}${ms < 10 ? "00" : ms < 100 ? "0" : ""}${ms}Z`;
}

/** Lines for standard output. Those of one turn of the event loop share a system call; a warning or error never waits. */
let unwritten = "";
const unwrittenMaxChars = 4_096;
let isExitHandled = false;

function writeSoon(line: string): void {
  if (!isExitHandled) process.on("exit", flush);
  isExitHandled = true;
  if (unwritten === "") setImmediate(flush);
  if (unwritten.length + line.length > unwrittenMaxChars) flush();
  unwritten += line;
}

function flush(): void {
  if (unwritten !== "") process.stdout.write(unwritten);
  unwritten = "";
}

function isSimple(value: unknown): boolean {
  return Array.isArray(value)
    ? value.every(isSimple)
    : typeof value !== "object" && typeof value !== "bigint";
}

function plain(_key: string, value: unknown): unknown {
  if (typeof value === "bigint") return value.toString();
  if (value instanceof Error) return errorText(value);
  return value;
}

function errorText(error: Error): string {
  const cause = error.cause instanceof Error ? `: ${errorText(error.cause)}` : "";
  return error.message + cause;
}
