/*
 * The controller's HTTP connection to one speaker. It reads the speaker's report by long polling: the speaker holds each request
 * open until its state changes, and then sends only what has changed.
 */
import { connect } from "node:net";
import type { SpeakerRefusal, SpeakerState } from "#core/cluster/mod.ts";
import { packedEntry, ReportTimes, recordedWithinMs, withRecentHistory } from "#core/cluster/mod.ts";
import { hostPort } from "#core/net/mod.ts";
import {
  backoffMs,
  type Clock,
  ConnectionPool,
  errorMessage,
  knownKey,
  sharedValue,
  sleep,
} from "#k8s/mod.ts";
import { parseSpeakerState } from "#server/controller/mod.ts";
import { baseHeader, idleWaitSeconds, type ReceivedState, receiveState } from "#server/speaker/mod.ts";
import { speakerPort } from "./options.ts";
import type { SpeakerToken } from "./speaker_token.ts";

/** Sends a GET request to a speaker. Tests and the simulator replace it. */
export type SpeakerFetch = (
  url: string,
  init: { headers: Record<string, string>; signal: AbortSignal },
) => Promise<Response>;

/** Creates the {@link SpeakerFetch} that uses the real network, and reuses its connections. */
export function speakerFetch(): SpeakerFetch {
  const pool = new ConnectionPool();
  return (url, init) => pool.fetch(url, { method: "GET", ...init });
}

/** Setting a dead node's Pods NotReady is delayed by this time. A live node answers on a LAN within a millisecond. */
const answerWithinMs = 20;

/** Whether the host's kernel answers a TCP SYN on the speaker's port. A refused connection is an answer too. */
export function nodeAnswers(host: string): Promise<boolean> {
  const socket = connect({ host, port: speakerPort });
  return new Promise<boolean>((resolve) => {
    socket.on("connect", () => resolve(true));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => resolve(code === "ECONNREFUSED"));
    // A busy thread first reads an answer that has arrived.
    setTimeout(() => setImmediate(resolve, false), answerWithinMs);
  }).finally(() => socket.destroy());
}

/** The speaker to poll, and the callbacks that receive the results. */
export interface LinkOptions {
  /** Whether the controller acts on a node's death. It then polls again at once when a speaker has lost another. */
  isUrgent?: boolean;
  podIP: string;
  fetch: SpeakerFetch;
  clock: Clock;
  token: SpeakerToken;
  /** How many seconds the speaker may hold a request open. The time grows with the number of speakers. */
  waitSeconds(): number;
  /**
   * Returns a signal that aborts when the waiting request should be replaced by one that is answered at once. After that, the
   * function returns a new signal.
   */
  doubt(): AbortSignal;
  answered(state: SpeakerState): void;
  /** Called when the speaker answers, but does not let the controller read its state. */
  refused(why: SpeakerRefusal): void;
  /** Called when a poll fails. `problem` is a sentence for users. */
  silent(problem: string): void;
  signal: AbortSignal;
}

/**
 * A request times out this long after the time for which the speaker may hold it. A speaker without spare CPU time answers
 * seconds late, and each timeout makes it send its whole state again. The short time applies to the first
 * request, to requests while a console is open, and to a speaker that the others have reported as failed.
 */
const graceMs = { short: 1_000, long: 5_000 };
/** The pause between two polls. Each answer is compared with the lists before it, so a large report is read less often. */
const pauseMinMs = 100;
const pauseMaxMs = 1_000;
const pausePerAddressMs = 1;
/** Each speaker lists all others, so one failure changes every state. */
const pausePerMemberMs = 10;
/**
 * While addresses change and no console is open, the speaker holds its answer back for the longest pause, unless a node fails or
 * returns. If many change, another pause follows. Both together stay below the time after which a Service counts as unannounced.
 */
const busyRowsMin = 100;
const busyPauseMs = 2_000;
const retryMaxMs = 2_000;
/** A speaker limits each client address to one invalid token every 6 s, and the controllers of a node may share an address. */
const refusedRetryMs = 15_000;
/** With these, a speaker refuses the token, its holder, or a client that has sent too many invalid tokens. */
const refusingStatuses: ReadonlySet<number> = new Set([401, 403, 429]);

class RefusedError extends Error {
  constructor(readonly why: SpeakerRefusal) {
    super(why);
  }
}

/** Reads one speaker's state by long polling, until the signal aborts. */
export async function pollSpeaker(options: LinkOptions): Promise<void> {
  const { clock, signal, answered, silent } = options;
  let received: ReceivedState | undefined;
  const times = new ReportTimes();
  let wholeAt = clock.steady();
  let failures = 0;
  let holdMs = 0;
  let doubt = options.doubt();
  while (!signal.aborted) {
    const waitSeconds = !received || doubt.aborted ? 0 : options.waitSeconds();
    if (waitSeconds === 0) doubt = options.doubt();
    const until = waitSeconds === 0 ? [signal] : [signal, doubt];
    const askedAt = clock.steady();
    let next: ReceivedState;
    let changed: SpeakerState | undefined;
    // Only a failed request or an unreadable answer is retried. An exception in what follows is a bug of the controller.
    try {
      next = await poll(options, received, { waitSeconds, holdMs, failures }, until);
      // A whole state may have old entries that are new to this controller.
      if (next !== received && next.isWhole) wholeAt = askedAt;
      if (next !== received && askedAt - wholeAt > recordedWithinMs)
        next = { ...next, state: withRecentHistory(next.state) };
      // A smaller version means that the speaker restarted.
      if (next.state.version !== received?.state.version)
        changed = times.convert(next.state, clock.now() - (clock.steady() - askedAt), clock.now());
    } catch (error) {
      if (until.some(({ aborted }) => aborted)) continue;
      received = undefined;
      if (error instanceof RefusedError) {
        failures = 0;
        options.refused(error.why);
        await sleep(clock, refusedRetryMs, AbortSignal.any([signal, doubt]));
        continue;
      }
      failures++;
      silent(describeFailure(error, options.podIP));
      await sleep(clock, Math.min(backoffMs(failures, clock.random()), retryMaxMs), signal);
      continue;
    }
    if (signal.aborted) return;
    if (changed) answered(changed);
    const changedRows = next === received ? 0 : next.changedRows;
    const before = received;
    // The cluster state has added the moves to its own list.
    received = changed ? { ...next, state: { ...next.state, moves: [] } } : next;
    failures = 0;
    // A speaker reports that a node is dead just after it has reported the loss of that node's speaker.
    const isFailing = options.isUrgent && lostIn(next.state).size > lostIn(before?.state).size;
    const pauseMs = isFailing ? 0 : pauseAfter(next.state, options.isUrgent ? 0 : pauseMinMs);
    await sleep(clock, pauseMs, signal);
    const mayHold = changedRows > 0 && !isFailing && options.waitSeconds() === idleWaitSeconds;
    holdMs = mayHold ? pauseMaxMs - pauseMs + (changedRows >= busyRowsMin ? busyPauseMs : 0) : 0;
  }
}

/** The nodes whose speakers this report lists as failed or as having left. */
export function lostIn(state: SpeakerState | undefined): Set<string> {
  return new Set(state?.members.filter((member) => member.state !== "alive").map(({ node }) => node));
}

function pauseAfter({ addresses = [], members }: SpeakerState, leastMs: number): number {
  const pauseMs = addresses.length * pausePerAddressMs + members.length * pausePerMemberMs;
  return Math.min(pauseMaxMs, Math.max(leastMs, pauseMs));
}

async function poll(
  { podIP, fetch, clock, token }: LinkOptions,
  before: ReceivedState | undefined,
  { waitSeconds, holdMs, failures }: { waitSeconds: number; holdMs: number; failures: number },
  until: readonly AbortSignal[],
): Promise<ReceivedState> {
  const after = before?.state.version;
  const hold = holdMs > 0 ? `&hold=${holdMs / 1_000}` : "";
  const query = after === undefined ? "" : `?after=${after}&wait=${waitSeconds}${hold}`;
  const bearer = await token();
  const limit = new AbortController();
  const isPatient = failures > 0 || waitSeconds === idleWaitSeconds;
  const limitMs =
    (before ? Math.max(1, waitSeconds) : 0) * 1_000 + (isPatient ? graceMs.long : graceMs.short);
  const cancel = clock.after(limitMs, () =>
    limit.abort(new Error(`it did not answer within ${limitMs / 1000} s`)),
  );
  try {
    const response = await fetch(`http://${hostPort(podIP, speakerPort)}/api/v1/state${query}`, {
      headers: {
        [baseHeader]: before?.snapshot ?? "none",
        ...(bearer && { Authorization: `Bearer ${bearer}` }),
        ...(after !== undefined && { "If-None-Match": `"${after}"` }),
      },
      signal: AbortSignal.any([...until, limit.signal]),
    });
    if (response.status === 304 && before) return before;
    if (refusingStatuses.has(response.status)) {
      await response.text();
      throw new RefusedError(bearer ? "token-refused" : "token-missing");
    }
    if (!response.ok) throw new Error(await describeAnswer(response));
    const json: unknown = JSON.parse(await response.text());
    return receiveState(json, compact(parseSpeakerState(json)), before);
  } catch (error) {
    throw limit.signal.aborted ? limit.signal.reason : error;
  } finally {
    cancel();
  }
}

/**
 * Saves memory by storing equal values once: an address is in two lists, and nearly all rows have the same interfaces and reason.
 */
function compact(state: SpeakerState): SpeakerState {
  const records = new Map(state.addresses?.map((row) => [row.address, row]));
  for (const row of records.values())
    Object.assign(
      row,
      { why: sharedValue(row.why), services: row.services.map(knownKey) },
      row.interfaces && { interfaces: sharedValue(row.interfaces) },
    );
  for (const row of state.announcements) {
    row.interfaces = sharedValue(row.interfaces);
    const { address, services } = records.get(row.address) ?? {};
    if (Bun.deepEquals(services, row.services)) Object.assign(row, { address, services });
    else row.services = row.services.map(knownKey);
  }
  state.history &&= state.history.map((entry) => packedEntry({ ...entry, why: sharedValue(entry.why) }));
  return state;
}

async function describeAnswer(response: Response): Promise<string> {
  const body = await response
    .text()
    .then<{ error?: unknown }>(JSON.parse)
    .catch(() => undefined);
  const detail = typeof body?.error === "string" ? `: ${body.error}` : "";
  return `it answered HTTP ${response.status}${detail}`;
}

function describeFailure(error: unknown, address: string): string {
  const code = error instanceof Error && "code" in error ? String(error.code) : "";
  return failures[code]?.(address) ?? errorMessage(error);
}

/** What network errors mean for a speaker. */
const failures: Record<string, (address: string) => string> = {
  ECONNREFUSED: (address) => `connection refused: nothing listens on ${address} port ${speakerPort}`,
  ECONNRESET: () => "it closed the connection",
  EHOSTUNREACH: (address) => `${address} is unreachable: the node does not answer on its network`,
  ENETUNREACH: (address) => `there is no route to ${address}`,
};
